# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Work out which verdicts a run must deliver (owes), from its objectives and what its samplers can read."""

from __future__ import annotations

from collections.abc import Iterator

from ....module_utils.judge import per_step
from ...explain.families.owed import required_objectives
from ...explain.families.planned import Readable, ReadableShare, path_of
from ...results.model import Owed
from ..collected_measurements import CollectedMeasurements
from ..run import Run


def verdicts(run: Run) -> list[Owed]:
    """Return the verdicts that the run owes. Raises ObjectiveError."""
    rows = run.select_objectives().rows
    # A built-in objective's rule no longer applies if the user has changed its `path` or its `promised`.
    built_in = {(row["id"], row["path"], row.get("promised", "")): row for row in run.built_in_objectives}
    originals = (built_in.get((row.id, row.path, row.promised)) for row in rows)
    # An objective whose `scenarios` the user has emptied is listed even if the run lacks its phase.
    unchanged_ids = {
        row.id
        for row, original in zip(rows, originals, strict=True)
        if original and not ("scenarios" in original and any(map(row.reads, run.schedule.absent_measurements)))
    }
    owed = required_objectives(rows, unchanged_ids, run.schedule, _readable(run))
    used_ids = {*(row.id for row in rows), *(entry["id"] for entry in owed)}
    for entry in (*_profiles(run), *_churn(run)):
        entry["id"] = per_step.unused_id(entry["id"], used_ids)
        owed.append(entry)
    return owed


def _profiles(run: Run) -> Iterator[Owed]:
    """Yield the profiles that the user asked for. Warren's port is fixed, so one per host and kind will do."""
    groups = [
        names
        for watched in run.state.watched.values()
        for result in watched["profilers"]
        for kind in ("manager", "worker")
        if (names := [process["name"] for process in result["item"]["processes"] if process["kind"] == kind])
    ]
    if groups:
        yield Owed(id="profiles", label="Profiles", profiled=groups)


def _churn(run: Run) -> Iterator[Owed]:
    """Yield the churn that the user asked for. A fault may delay it."""
    for step in () if run.fault else run.schedule.steps:
        if step["phase"] == "hold" and run.schedule.options(step)["churn"]:
            yield Owed(id=f"churn-{step['key']}", label="Churn", churned=path_of(step))


def warnings(run: Run) -> Iterator[str]:
    """Yield a warning for each of the user's own objectives that no step measures."""
    built_in_ids = {row["id"] for row in run.built_in_objectives}
    for row in run.select_objectives().rows:
        absent_key = next(filter(row.reads, run.schedule.absent_measurements), None)
        if absent_key and not (row.id in built_in_ids or row.disabled or "capacity" in run.schedule.phases):
            yield f"Objective '{row.id}' is not judged: it reads {absent_key}, which no step of this scenario measures."


def _readable(run: Run) -> Readable:
    """Return how much of the cluster the preflight check and the samplers could read."""
    samplers = [result for watched in run.state.watched.values() for result in watched["samplers"]]
    process_results = [(process, result) for result in samplers for process in result["item"]["processes"]]

    def share(kind: str, metric: str) -> ReadableShare:
        readable = [
            "pid" in result and metric not in result.get("_unreadable", {}).get(process["name"], ())
            for process, result in process_results
            if process["kind"] == kind
        ]
        return ReadableShare(
            sum(readable), max(len(readable), len(run.settings["managers"]) if kind == "manager" else 0)
        )

    answering_containerds = sum(result.get("image_at_hand") is not None for result in samplers)
    fleets_sampled = ["pid" in result for process, result in process_results if "stats_file" in process]
    reachable = {manager["name"] for manager in run.state.preflight.get("managers", ()) if manager.get("reachable")}
    apis_reachable = [manager["name"] in reachable for manager in run.settings["managers"]]
    return Readable(
        apis=ReadableShare(sum(apis_reachable), len(apis_reachable)),
        memory={f"{kind}s": share(kind, "memory") for kind in ("manager", "worker")},
        processes={f"{kind}s": share(kind, "process") for kind in ("manager", "worker")},
        containerds=ReadableShare(answering_containerds, len(CollectedMeasurements(run).container_hosts())),
        hollow_logs=bool(fleets_sampled) and all(fleets_sampled),
        unreported={
            metric for result in samplers for metrics in result.get("_unreadable", {}).values() for metric in metrics
        },
        required_workers=bool(CollectedMeasurements(run).required_workers()),
    )
