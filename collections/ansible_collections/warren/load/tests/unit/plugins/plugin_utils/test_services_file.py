# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.warren.load.plugins.module_utils.phases.workload import Kind, Workload, workload
from ansible_collections.warren.load.plugins.plugin_utils.settings.services_file import ServicesFileError, parse, read

NGINX, PAUSE = "docker.io/library/nginx:alpine", "registry.k8s.io/pause:3.9"
EXAMPLE = Path(__file__).parents[8] / "examples/services.yml"


def kinds(text, **more):
    return parse(text, "mine.yml", PAUSE, 3, **more)


def test_values_are_taken_as_they_are_written():
    found = kinds(
        f"- {{image: {NGINX}, env: {{A: on, B: 1.10, C: 010, D: '', E: }}, command: [sleep, 1_0]}}\n- {{weight: 2}}"
    )
    assert found == [
        Kind(NGINX, 3, {"A": "on", "B": "1.10", "C": "010", "D": "", "E": ""}, ["sleep", "1_0"]),
        Kind(PAUSE, 3, weight=2),
    ]


@pytest.mark.parametrize(
    ("text", "says"),
    [
        ("", "mine.yml has no list of services: give one"),
        ("[]", "has no list of services"),
        ("nginx", "has no list of services"),
        ("services: []", "is a mapping: make it a list"),
        ("- image: [", "line 1: "),
        ("- a: b\n c", "line 2: "),
        ("- {}\n---\n- {}", "another document"),
        ("- {image: a.b/c:1, image: a.b/c:2}", "image is there twice"),
        ("- \x00", "not allowed"),
        ("[" * 5000, "correct its YAML"),
        ("- nginx", "entry 1: it is 'nginx', and has to be a mapping"),
        ("- {}\n- {replica: 2}", "entry 2: there is no key 'replica': did you mean replicas?"),
        ("- {ports: 80}", "there is no key 'ports': there are image, replicas, env, command, weight."),
        ("- {name: ../../etc}", "there is no key name: the run names its services"),
        ("- {replicas: 0}", "replicas is '0': give a whole number from 1 to 10000."),
        ("- {replicas: 2.5}", "replicas is '2.5'"),
        ("- {replicas: [1]}", "replicas is a list"),
        ("- {weight: -1}", "weight is '-1'"),
        ("- {image: nginx}", "image is 'nginx', which names no registry"),
        ("- {image: a b}", "image is 'a b': give the full name"),
        ("- {image: {a: b}}", "image is a mapping: give a text."),
        ("- {env: [A=b]}", "env is a list: give a mapping"),
        ("- {env: {A=B: c}}", "env has the name 'A=…'"),
        ("- {env: {A: [c]}}", "env.A is no text"),
        ('- {env: {A: "\\ud800"}}', "env.A has a character"),
        ("- {env: {A: !vault $ANSIBLE_VAULT;1.1}}", "env.A is encrypted by itself"),
        ("- {command: sleep 1h}", "command is a text: give a list of words"),
        ("- &a [*a]", "correct its YAML"),
    ],
)
def test_what_is_wrong_is_one_sentence(text, says):
    with pytest.raises(ServicesFileError) as error:
        kinds(text)
    assert says in str(error.value)
    assert str(error.value).startswith("warren_load_services_file mine.yml")
    assert "\n" not in str(error.value)


@given(
    st.recursive(st.text() | st.integers() | st.none(), lambda each: st.lists(each) | st.dictionaries(st.text(), each))
)
def test_no_content_is_a_traceback(content):
    for text in (json.dumps(content), str(content), json.dumps([content]), json.dumps([{"env": content}])):
        try:
            assert all(isinstance(kind, Kind) and kind.request("x").SerializeToString() for kind in kinds(text))
        except ServicesFileError as error:
            assert len(str(error).splitlines()) == 1


def test_files_that_cannot_be_read(tmp_path):
    (tmp_path / "latin").write_bytes(b"- {env: {A: \xe9}}")
    (tmp_path / "large").write_bytes(b"#" * 2_000_000)
    for name, says in (("none", "is no file here"), (".", "is no file here"), ("latin", "UTF-8"), ("large", "1 MB")):
        with pytest.raises(ServicesFileError, match=says):
            read(str(tmp_path / name), str)


def test_kinds_take_turns():
    work = Workload([Kind("a", 1, weight=3), Kind("b", 2), Kind("c", 3, weight=2)])
    dealt = [work.of(number).image for number in range(1, 13)]
    assert "".join(dealt) == "acabca" * 2
    for count in range(13):
        assert work.shares(count) == [dealt[:count].count(image) for image in "abc"]


def test_a_module_without_kinds_creates_services_that_are_alike():
    assert workload("", PAUSE, 3).of(7) == Kind(PAUSE, 3)
    for wrong in ("[]", "x", '[{"a": 1}]', "[1]"):
        with pytest.raises(ValueError, match="kinds: "):
            workload(wrong, PAUSE, 3)


def test_the_example_is_right():
    found = kinds(EXAMPLE.read_text(encoding="utf-8"))
    assert [(kind.image, kind.replicas, kind.weight) for kind in found] == [(NGINX, 3, 3), (PAUSE, 1, 2)]


@pytest.mark.parametrize("text", ["- {env: DB=hunter2}", "- {command: run -p hunter2}", "- {env: {DB=hunter2}}"])
def test_a_refusal_shows_no_value_that_may_be_secret(text):
    with pytest.raises(ServicesFileError) as refused:
        kinds(text)
    assert "hunter2" not in str(refused.value)


def test_leading_zeros_do_not_lift_a_limit():
    with pytest.raises(ServicesFileError, match="from 1 to 10000"):
        kinds("- {replicas: 000000001000000}")
