# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which generators share which steps."""

from __future__ import annotations

import pytest

RUN_ID = "20261123-120102-4f1a"
READY = {"run_id": RUN_ID, "error": ""}


def with_others(*facts, forks=20):
    """The variables of a sandbox with more generators, each with its fact load_generator."""
    others = {f"g{number}": {"load_generator": fact} for number, fact in enumerate(facts, 2)}
    managers = ["manager-1", "manager-2", "manager-3"]
    hosts = {name: {"ansible_connection": "local"} | others.get(name, {}) for name in ("localhost", *managers, *others)}
    groups = {"all": list(hosts), "managers": managers, "generators": ["localhost", *others]}
    return {"groups": groups, "hostvars": hosts, "ansible_forks": forks}


def test_several_generators_keep_the_total_load(run):
    one, three = run("load"), run("load", with_others(READY, READY))
    for step in one.schedule.steps:
        alone, shared = one.arguments(step), three.arguments(step)
        assert "generators" not in alone
        if step["phase"] == "latency":
            assert shared.pop("generators") == ["localhost", "g2", "g3"]
            assert shared.pop("deadline") > alone.pop("deadline")
        assert shared == alone


def test_only_generators_that_this_run_prepared_take_part(run):
    state = run("load", with_others({}, READY, {"run_id": "an earlier one", "error": "gone"}))
    assert (state.generators, state.generators_refusal) == (["localhost", "g3"], "")


@pytest.mark.parametrize(
    ("steps", "shared"),
    [
        ("{phase: throughput}", ["throughput"]),
        ("{phase: latency, with: {latency_concurrency: 4}}", []),
        ("{phase: hold}, {phase: latency, beside: hold}", ["latency"]),
        (
            "{phase: latency, id: one}, {phase: latency, id: two, beside: one}, {phase: latency, id: last}",
            ["one", "last"],
        ),
    ],
)
def test_the_shared_steps(run, steps, shared):
    assert run(f"steps: [{{phase: create}}, {steps}]").shared_steps == shared


def test_a_resumed_run_does_not_share_a_finished_step_again(run):
    assert run("load", {"load_resumed": {"phases": {"latency": {}}}}).shared_steps == []


def test_a_generator_that_is_not_ready_refuses_the_run(run):
    error = "g3: the host cannot be reached (no route). Run cleanup.yml later if the run left anything."
    assert run("load", with_others(READY, READY | {"error": error})).generators_refusal == (
        "Generator g3 is not ready: the host cannot be reached (no route). "
        "Repair it, or leave it out with --limit '!g3'."
    )


def test_every_generator_needs_a_fork(run):
    assert run("load", with_others(READY, READY, forks=2)).generators_refusal.endswith("add --forks 3.")
    assert run("load", with_others(READY, READY, forks=3)).generators_refusal == ""
    assert run("load", with_others(forks=1)).generators_refusal == ""
