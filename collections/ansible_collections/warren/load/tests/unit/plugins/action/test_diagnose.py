# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The diagnosis of a cluster behind an endpoint, whose manager may or may not run on the generator's host."""

from __future__ import annotations

from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.plugins.action import diagnose

from .conftest import make_action

ANSWERS = {
    "leader": "manager-1",
    "managers": [{"name": "manager-1", "reachable": True}],
    "voters": ["manager-1"],
    "node_list": [{"name": "w1", "status": "ready", "heartbeat_age": 2.0, "containers": {}, "held": 0}],
}
MANAGER = {"name": "manager-1", "kind": "manager", "pid": None, "page": ""}
HOLLOW_WORKERS = {"name": "hollow", "kind": "other", "pid": 7, "page": ""}


def run(processes, cluster, *, endpoint=True):
    action = diagnose.ActionModule.__new__(diagnose.ActionModule)
    action._task = SimpleNamespace(check_mode=True)
    action._templar = SimpleNamespace(template=lambda value: value)
    options = {name: option.get("default") for name, option in action.spec.items()}
    hosts = {"generator": {"seen": {"processes": processes, "disk_free": 9 << 30}}}
    return action.act(options | {"hosts": hosts, "cluster": cluster, "folder": "unused", "_endpoint": endpoint}, {})


@pytest.mark.parametrize("others", [[], [HOLLOW_WORKERS]])
def test_a_manager_on_another_host_is_unknown_and_no_problem(others):
    result = run([MANAGER, *others], ANSWERS)
    assert result["findings"] == []
    assert "? Managers run: unknown, because manager-1 is not inspected with warren_load_endpoint" in result["text"]
    assert "does not run" not in result["text"]


def test_a_manager_on_the_generator_s_host_is_inspected():
    result = run([MANAGER | {"pid": 7, "rss": 600 << 20}], ANSWERS)
    assert [finding["check"] for finding in result["findings"]] == ["memory"]
    assert "?" not in result["text"]


def test_an_endpoint_that_does_not_answer_is_the_only_problem():
    (finding,) = run([MANAGER], {"msg": "Connection refused"})["findings"]
    assert (finding["what"], finding["remedy"]) == (
        "The cluster does not answer.",
        "Check that a manager runs at warren_load_endpoint.",
    )


def test_without_an_endpoint_a_missing_manager_is_a_problem():
    assert [finding["check"] for finding in run([MANAGER], ANSWERS, endpoint=False)["findings"]] == ["managers"]


def test_an_archive_that_cannot_be_written_is_one_sentence(tmp_path):
    (tmp_path / "diagnosis.tar.gz").mkdir()
    action = make_action(diagnose, {"hosts": {}, "cluster": ANSWERS, "folder": str(tmp_path / "diagnosis")})
    assert action.run(task_vars={}) == {
        "failed": True,
        "msg": f"{tmp_path}/diagnosis.tar.gz cannot be written: Is a directory.",
    }
