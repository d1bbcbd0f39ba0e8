# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decide from a killed run's journal whether it can be resumed, and which steps have finished."""

from __future__ import annotations

import itertools
import typing as t

from ...records.events import Begins, Ended, Event

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence


class KilledInCleanup(ValueError):
    """The run has nothing left to measure. ``advice`` names the playbook that reports it, and its arguments."""

    def __init__(self, run_id: str) -> None:
        super().__init__(
            f"Run {run_id} was killed while removing its services, so it cannot be resumed: start a new run. To see "
            f"what the killed run measured, run the playbook `report` with -e run={run_id}."
        )
        self.advice = {"playbook": "report", "run": run_id}


def finished_steps(run_id: str, events: Iterable[Event], steps: Sequence[Mapping[str, t.Any]]) -> dict[str, t.Any]:
    """Return the result of each step that finished before the run was killed, by step key.

    ``events`` are the run's journal entries. ``steps`` are the scenario's steps, as returned by Schedule.resume_steps.
    A step's ``creates`` and ``awaits`` flags say whether it creates services or waits for their containers.

    Raises ValueError if the run cannot be resumed, for example because the service settings have changed.
    """
    results: dict[str, t.Any] = {}
    begin_events: dict[str, Begins] = {}
    for event in events:
        if isinstance(event, Begins):
            begin_events[event.step] = event
        elif isinstance(event, Ended) and event.result is not None and not event.result.get("stopped"):
            results[event.step] = event.result
    if not begin_events:
        raise ValueError(f"Run {run_id} left no journal on the generator, so it cannot be resumed: start a new run.")
    if blocking_phase := next((step["phase"] for step in steps if step["resume"] == "never"), None):
        raise ValueError(
            f"Run {run_id} cannot be resumed: a scenario with the phase `{blocking_phase}` must run without "
            "interruption; start a new run."
        )
    if "cleanup" in begin_events:
        raise KilledInCleanup(run_id)
    phases = {step["key"]: step["phase"] for step in steps}
    if unknown_step := next((key for key, event in begin_events.items() if phases.get(key) != event.phase), None):
        raise ValueError(
            f"Run {run_id} had a step `{unknown_step}`, which this scenario lacks: use the scenario that the run "
            "was started with."
        )
    for step in (step for step in steps if step["creates"] and step["key"] in results):
        if changed_names := _changed_settings(begin_events[step["key"]].options, step["asked"]):
            raise ValueError(
                f"Run {run_id} created different services from the ones you asked for; these settings differ: "
                f"{', '.join(changed_names)}. Use the settings that it was started with."
            )
    if reason := _resume_blocker(steps, begin_events, results):
        raise ValueError(f"Run {run_id} was killed {reason}: start a new run.")
    return {step["key"]: results[step["key"]] for step in steps if step["key"] in results}


def _resume_blocker(
    steps: Sequence[Mapping[str, t.Any]], begun_keys: t.Container[str], ended_keys: t.Container[str]
) -> str:
    """Return the reason why the run cannot resume at its first unfinished step, or "" if it can."""
    groups = [list(group) for _key, group in itertools.groupby(steps, lambda step: step["beside"] or step["key"])]
    await_pending = False  # whether services were created but their `await` step has not finished
    for index, group in enumerate(groups):
        if all(step["key"] in ended_keys for step in group):
            for step in group:
                await_pending = step["creates"] or (await_pending and not step["awaits"])
            continue
        interrupted = [step for step in group if step["key"] in begun_keys]
        remaining_steps = [step for later_group in groups[index:] for step in later_group]
        await_remains = await_pending and any(step["awaits"] for step in remaining_steps)
        if any(step["creates"] for step in interrupted) or await_remains:
            return "before all its containers ran, and their startup can be measured only once"
        unrepeatable = any(step["resume"] != "again" or step["key"] in ended_keys for step in interrupted)
        if unrepeatable or any(step["key"] in begun_keys for step in remaining_steps[len(group) :]):
            return f"before step `{group[0]['key']}` had finished, and that step cannot be repeated"
        break
    return ""


def _changed_settings(before: Mapping[str, t.Any], now: Mapping[str, t.Any]) -> list[str]:
    """Return the names of the settings that differ between the services created earlier and those requested now."""
    changed_names = [] if before.get("services") == now["services"] else ["number"]
    kinds = before.get("kinds") or []
    if len(kinds) != len(now["kinds"]):
        return [*changed_names, "kinds"]
    pairs = list(zip(kinds, now["kinds"], strict=True))
    return changed_names + [name for name in now["kinds"][0] if any(old[name] != new[name] for old, new in pairs)]
