# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The `load_*` variables that the `load` role offered in earlier releases, now derived from the Run."""

from __future__ import annotations

import typing as t
from collections.abc import Callable

from ansible_collections.warren.load.plugins.plugin_utils._phases import PHASES, TASKS
from ansible_collections.warren.load.plugins.plugin_utils._phases.step import Options
from ansible_collections.warren.load.plugins.plugin_utils._run import faults, run_notes
from ansible_collections.warren.load.plugins.plugin_utils._run.collected_measurements import Outcome
from ansible_collections.warren.load.plugins.plugin_utils._run.run import COMPANIONS, Run
from ansible_collections.warren.load.plugins.plugin_utils._run.state import Result

# The next two tables map a load_* variable's name, without the prefix, to the attribute that holds its value.
OF_RUN = {
    "containers_real": "real_workers",
    "hollow": "generator_has_fleet",
    "resources_here": "generator_inspects_managers",
    "host_names": "hosts_to_inspect",
    "kind": "host_kind",
    "lock_silence": "lock_stale_after",
    "samplers_on": "sampler_hosts",
    "trouble": "first_error",
}
OF_OUTCOME = {
    "results": "by_phase",
    "outcome": "folded",
    "restore_trouble": "restore_error",
    "reporting": "reporting_hosts",
    "watched_rows": "started_samplers",
    "seen_rows": "stopped_samplers",
    "removed_rows": "removals",
    "told": "resources",
    "records": "step_records",
    **{
        name: name
        for name in ("measurements", "findings", "program", "hollow_file", "hollow_stats", "span", "fault_notes")
    },
}


def _deadline(phase: str) -> Callable[[Run], float]:
    return lambda run: PHASES[phase].deadline(
        t.cast(Options, {**run.settings, "step": {"rounds": run.settings["rounds"]}})
    )


def _as_loop_result(results: list[Result]) -> Result:
    """Wrap ``results`` in the dictionary that Ansible registers for a looped task."""
    return {"results": results} if results else {}


def _start_results(run: Run, key: t.Literal["pulls", "samplers", "profilers"]) -> Result:
    return _as_loop_result(
        [result for watched in run.state.watched.values() if watched["by"] == run.host for result in watched[key]]
    )


def _collection_results(run: Run, key: t.Literal["removals", "samplers", "profilers"]) -> Result:
    collections = [
        collected for name, collected in run.state.collected.items() if run.state.watched[name]["by"] == run.host
    ]
    return _as_loop_result([result for collected in collections for result in collected[key]])


def _last_record(run: Run, phase: str) -> Result:
    keys = [step["key"] for step in run.scenario["steps"] if step["phase"] == phase]
    return next((run.state.records[key] for key in reversed(keys) if key in run.state.records), {})


def _plan_result(run: Run) -> Result:
    return (
        {"plan": run.state.plan, "lines": run.state.plan_lines, **(run.state.identity or {})} if run.state.plan else {}
    )


DERIVED: dict[str, Callable[[Run], object]] = {
    # Give a new run a new id even if a play has set one. An id passed with -e still wins over set_fact.
    "run_id": lambda run: run.state.id if run.variables.get("load_begins") else run.id,
    "scenario_read": lambda run: run.scenario | {"steps": run.restore_step_values(run.scenario["steps"])},
    "begun": lambda run: run.state.started,
    "checked": lambda run: run.state.checked or {},
    "resumed": lambda run: {"phases": run.state.resumed},
    "preflight": lambda run: run.state.preflight,
    "planned": _plan_result,
    "cleanup": lambda run: run.state.cleanup,
    "released": lambda run: run.state.release,
    "profiles": lambda run: run.state.profiles,
    "judged": lambda run: run.state.judgement,
    "report": lambda run: run.state.report,
    "restores": lambda run: run.state.restores,
    "step_result": lambda run: next(reversed(Outcome(run).step_records.values()), {}),
    "companions": lambda run: bool(run.schedule.companions and run.variables.group(COMPANIONS)),
    "generator": lambda run: {"run_id": run.id, "error": run.state.generators.get(run.host, "")},
    "fault_asked": lambda run: _as_loop_result(
        [answer | {"item": {"name": name}} for name, answer in run.state.fault_support.get(run.host, {}).items()]
    ),
    "sharers": lambda run: run.generators[1:],
    "host": lambda run: run.state.inspected.get(run.host, {}),
    "pulled": lambda run: _start_results(run, "pulls"),
    "watched": lambda run: _start_results(run, "samplers"),
    "profiling": lambda run: _start_results(run, "profilers"),
    "removed_containers": lambda run: _collection_results(run, "removals"),
    "seen": lambda run: _collection_results(run, "samplers"),
    "profiled": lambda run: _collection_results(run, "profilers"),
    "fault": lambda run: run.fault or {},
    "fault_rows": faults.injected_faults,
    "fault_done": faults.was_attempted,
    "fault_refusals": faults.refusals,
    "killed": faults.killed,
    "resumed_notes": run_notes.resume_notes,
    "fault_deadline": _deadline("faults"),
    **{f"{phase}_deadline": _deadline(phase) for phase in ("latency", "throughput", "hold", "settle")},
}


def variable_value(run: Run, name: str) -> object:
    """Return the value of the `load_*` variable that has the suffix ``name``."""
    if name in DERIVED:
        return DERIVED[name](run)
    if name in (*PHASES, TASKS):
        return _last_record(run, name)
    if name in OF_OUTCOME:
        return getattr(Outcome(run), OF_OUTCOME[name])
    return getattr(run, OF_RUN.get(name, name))
