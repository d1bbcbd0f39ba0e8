# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.warren.load.plugins.lookup._run import VALUES
from ansible_collections.warren.load.plugins.plugin_utils.phases import PHASES
from ansible_collections.warren.load.plugins.plugin_utils.run.stages import HOST_STAGES, RUN_STAGES, STEP_STAGES
from ansible_collections.warren.load.tests.support.yaml_files import read_yaml

PLAYBOOKS = Path(__file__).resolve().parents[2] / "playbooks"
LOAD_TASKS = PLAYBOOKS.parent / "roles/load/tasks"


def test_no_play_hangs_on_the_callers_strategy() -> None:
    """ANSIBLE_STRATEGY=free has each host go on alone, and a task that is to run once run on all."""
    plays = [play for path in PLAYBOOKS.glob("*.yml") for play in read_yaml(path)]
    assert len(plays) > 50
    assert [play["name"] for play in plays if "hosts" in play and "strategy" not in play] == []


def named(entries: list[dict[str, Any]] | None) -> Iterator[str]:
    """The names of plays, blocks and tasks."""
    for entry in entries or []:
        yield entry.get("name", "")
        for section in ("tasks", "block", "rescue", "always"):
            yield from named(entry.get(section))


def test_a_name_says_what_a_task_does() -> None:
    """It is read by itself, while the task waits or when it has failed."""
    riddle = re.compile(r"(It|They|There|Others|Nothing|Nobody|What|Its|Their|Each)\b")
    paths = [*PLAYBOOKS.glob("*.yml"), *PLAYBOOKS.parent.glob("roles/*/tasks/**/*.yml")]
    names = [(path.name, name) for path in paths for name in named(read_yaml(path))]
    names = [(path, name) for path, name in names if "load_step.title" not in name]
    names += [("", phase.title) for phase in PHASES.values()]
    assert len(names) > 400
    assert [
        (path, name) for path, name in names if not name[:1].isupper() or len(name) > 70 or riddle.match(name)
    ] == []


@pytest.mark.parametrize(
    ("sandbox", "order"),
    [(False, ["remove_services", "find_owners", "take_down"]), (True, ["take_down", "remove_services", "find_owners"])],
)
def test_cleanup_stops_managers_outside_the_sandbox_only_after_its_last_call(sandbox: bool, order: list[str]) -> None:
    ran = []
    for play in read_yaml(PLAYBOOKS / "cleanup.yml"):
        if play.get("vars", {}).get("take_down_if_sandbox", sandbox) == sandbox:
            ran += re.findall(r"\b_?(take_down(?=\.yml)|remove_services|find_owners)\b", str(play))
    assert ran == order
    assert all("take_down_if_sandbox" in play["tasks"][0]["when"] for play in read_yaml(PLAYBOOKS / "_take_down.yml"))


def stages(entries):
    """The stages that these plays or tasks reach through static imports, in order."""
    for entry in entries:
        role = entry.get("ansible.builtin.import_role", {})
        tasks = role.get("tasks_from") if role.get("name") == "warren.load.load" else None
        if tasks := tasks or entry.get("ansible.builtin.import_tasks"):
            yield from stages_of(LOAD_TASKS / f"{tasks.removesuffix('.yml')}.yml")
        if entry.get("ansible.builtin.import_playbook", "").startswith(("_", "run_")):
            yield from stages_of(PLAYBOOKS / entry["ansible.builtin.import_playbook"])
        if "warren.load._run" in entry:
            yield entry["warren.load._run"]["stage"]
        yield from stages([*entry.get("tasks", ()), *entry.get("block", ())])


def stages_of(path):
    return list(stages(read_yaml(path)))


def test_a_fault_run_has_the_stages_in_the_order_of_load_yml():
    order = ["check", "begin", "inspect", "prepare", "close_lane", "end_steps", "collect", "conclude", "finish"]
    for path in PLAYBOOKS / "load.yml", PLAYBOOKS / "_fault_run.yml":
        assert [stage for stage in dict.fromkeys(stages_of(path)) if stage in order] == order


def test_tasks_ask_the_run_for_exactly_the_values_that_it_has() -> None:
    """Ansible evaluates some of these lookups only in a red run, or with `keep`."""
    paths = [
        *PLAYBOOKS.glob("*.yml"),
        *PLAYBOOKS.parent.glob("roles/**/*.yml"),
        *PLAYBOOKS.parent.glob("roles/**/*.j2"),
    ]
    text = "".join(path.read_text(encoding="utf-8") for path in paths)
    assert set(re.findall(r"'warren\.load\._run',\s+'(\w+)'", text)) == set(VALUES)
    stages = set(re.findall(r"\bstage: (\w+)", text))
    assert len(stages) > 30
    assert stages <= {*RUN_STAGES, *STEP_STAGES, *HOST_STAGES}
