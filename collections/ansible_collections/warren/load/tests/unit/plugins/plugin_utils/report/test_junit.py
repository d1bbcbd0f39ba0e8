# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import importlib.util
import re
import sys
import xml.etree.ElementTree as ET
from typing import get_args

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.warren.load.plugins.plugin_utils.report import junit, pending_junit
from ansible_collections.warren.load.plugins.plugin_utils.report.junit import (
    RED,
    CaseState,
    JUnitCase,
    build,
    document_cases,
    objective_case,
)
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.tests.support.results_rules import strict_problems
from ansible_collections.warren.load.tests.support.stored_runs import objective


def document(cases, **changes):
    return ET.fromstring(build(cases, **{"name": "warren.load.small", **changes}))


CASES = [
    JUnitCase("warren.load.phases", "create", seconds=0.00001),
    JUnitCase(
        "warren.load.objectives",
        "a: b",
        "failure",
        1e-9,
        "objective",
        "p99 900 ms",
        "table",
        properties={"level": "missed"},
    ),
    JUnitCase(
        "warren.load.tasks", "[gen] Bring up", "error", 3.0, "task-failed", "it broke \x00\x1b[31mred\x1b[0m", "<&>"
    ),
    JUnitCase("warren.load.objectives", "c: d", "skipped", 0.0, "", "not judged: no reason"),
]


def test_a_report_keeps_to_the_strict_rules():
    root = document(CASES, hostname="h", timestamp="2026-11-23T12:01:02", properties={"run_id": "x"})
    assert strict_problems(root) == []
    suite = root[0]
    assert [suite.get(name) for name in ("tests", "failures", "errors", "skipped")] == ["4", "1", "1", "1"]
    assert [root.get(name) for name in ("tests", "failures", "errors")] == ["4", "1", "1"]
    assert all(case.get("time") is not None for case in suite.iter("testcase"))
    assert suite.find(".//error").get("message") == "it broke red"
    assert suite.find(".//error").text == "<&>"
    assert suite.find(".//failure").get("type") == "objective"


def test_the_rules_can_fail():
    root = document(CASES, case_properties=True)
    assert strict_problems(root) == ["properties in testcase"]
    assert root.find(".//testcase/properties/property").attrib == {"name": "level", "value": "missed"}
    root[0].set("disabled", "0")
    root[0].set("time", "1e-05")
    assert len(strict_problems(root)) == 3


TEXT = st.text(st.characters(codec=None), max_size=30)


@pytest.mark.slow
@given(
    st.lists(
        st.builds(
            JUnitCase, TEXT, TEXT, st.sampled_from(get_args(CaseState)), st.floats(0, 1e6), TEXT, TEXT, TEXT, TEXT
        ),
        max_size=5,
    ),
    TEXT,
    st.dictionaries(TEXT, TEXT, max_size=3),
)
def test_any_text_makes_a_strict_report(cases, name, properties):
    root = document(cases, name=name, properties=properties)
    assert strict_problems(root) == []
    for state, tag in (("failure", "failure"), ("error", "error"), ("skipped", "skipped")):
        assert len(root.findall(f".//{tag}")) == sum(case.state == state for case in cases)


@pytest.mark.parametrize(
    ("verdict", "state"),
    [
        ("pass", "passed"),
        ("fail", "failure"),
        ("invalid", "error"),
        ("inconclusive", "skipped"),
        ("not judged", "skipped"),
        ("something new", "error"),
    ],
)
def test_verdicts_become_states(verdict, state):
    document = objective({"judgement": {"objectives": []}}, "x", 3.0, "ms", sentence="y", verdict=verdict, limit=1.0)
    case = objective_case(*document["judgement"]["objectives"])
    assert case.state == state
    assert (case.classname, case.name) == ("warren.load.objectives", "x: y")


def test_a_run_that_is_not_green_has_a_red_case(small):
    """An inconclusive objective is skipped; if its value fails the run, exit code and report must not differ."""
    document = assemble(small)
    assert not [case for case in document_cases(document) if case.state in RED]
    document["judgement"] |= {"green": False, "verdict": "inconclusive", "summary": "inconclusive: x"}
    document["judgement"]["objectives"][2]["verdict"] = "inconclusive"
    (red,) = [case for case in document_cases(document) if case.state in RED]
    assert (red.classname, red.name, red.message) == ("warren.load.phases", "judge", "inconclusive: x")


def test_numbers_are_in_message_and_text_and_never_in_the_name(large):
    for judgement in large["judgement"]["judgements"]:
        case = objective_case(judgement)
        assert not re.search(r"\d", case.name.replace("p50", "").replace("p99", ""))
        if case.state == "failure":
            assert re.search(r"\d.*limit", case.message)
            assert "verdict    fail" in case.text
    failure = objective_case(large["judgement"]["judgements"][0])
    assert failure.message == "max 611 MB, limit < 512 MB, level critical"


def test_without_junit_xml_the_error_says_how_to_install_it(monkeypatch):
    monkeypatch.setitem(sys.modules, "junit_xml", None)
    spec = importlib.util.spec_from_file_location(f"{junit.__name__}_alone", junit.__file__)
    module = importlib.util.module_from_spec(spec)
    spec.loader.exec_module(module)
    with pytest.raises(RuntimeError, match=r"has no junit-xml .* install it with: .*junit-xml"):
        module.build(CASES, name="small")


@pytest.fixture
def placeholder(tmp_path, monkeypatch):
    monkeypatch.setattr(pending_junit, "callback_writes", lambda: False)
    monkeypatch.setattr(pending_junit.context, "CLIARGS", {"args": ["warren.load.load_small"]})
    return tmp_path / "results/junit.xml"


def test_a_refusal_replaces_the_placeholder_and_nothing_else(placeholder):
    pending_junit.record_refusal(placeholder, "Too early.")
    assert not placeholder.exists()
    pending_junit.write_placeholder(placeholder)
    (case,) = ET.parse(placeholder).iter("testcase")
    assert (case.get("name"), case.find("error").get("type")) == ("load-small runs to its end", "interrupted")
    pending_junit.record_refusal(placeholder, "No\nhosts.")
    pending_junit.record_refusal(placeholder, "Too late.")
    assert ET.parse(placeholder).find(".//error").attrib == {"type": "refused", "message": "No hosts."}


def test_no_placeholder_is_written_if_the_callback_writes_the_file(placeholder, monkeypatch):
    monkeypatch.setattr(pending_junit, "callback_writes", lambda: True)
    pending_junit.write_placeholder(placeholder)
    assert not placeholder.exists()


@pytest.mark.parametrize(("green", "state"), [(True, "skipped"), (False, "error")])
def test_only_a_red_run_has_red_cases(small, green, state):
    results = assemble(small)
    results["run"]["phases"].append({"name": "extra", "status": "failed", "error": "it broke"})
    results["judgement"]["green"] = green
    assert {case.name: case.state for case in document_cases(results)}["extra"] == state
