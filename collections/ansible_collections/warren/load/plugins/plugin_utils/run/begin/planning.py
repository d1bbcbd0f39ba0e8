# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Print the plan of a run, and store it until the run has results."""

from __future__ import annotations

import dataclasses
import datetime
import os
import time
from collections.abc import Mapping
from pathlib import Path

from ...hosts import expiry
from ...measure.rounds import in_rounds
from ...plan.plan import Plan
from ...plan.schedule import Schedule
from ...plan.short_plan import overflow_warnings, short_plan
from ...report.banner import plan_lines
from ...report.screen import show, verbose
from ...results.loader import load
from ...results.model import PlanData, Results
from ...results.plain_data import plain
from ...results.redaction import collect_secrets
from ...results.results_error import ResultsError
from ...results.run_folders import run_folder, runs_in
from ..end import unfinished
from ..stage_host import StageError
from ..state import Identity
from ..task_variables import Variables

MAX_RUNS_SEARCHED = 20  # maximum number of recent runs to search
MAX_RUNS_USED = 3


def with_earlier_runs(plan: Plan) -> Plan:
    """Return a copy of the plan that includes the timings of earlier runs on this cluster.

    These timings improve the duration estimates for real workers.
    """
    steps, run = plan.schedule.steps, plan.schedule.run.copy()
    run["earlier"] = []
    if run["real_workers"] and all(step["rounds"] == 1 for step in steps):
        run["earlier"] = recent_run_durations(run["results_dir"], run["name"], at_hand=run["image_at_hand"])
    return dataclasses.replace(plan, schedule=Schedule(steps, run))


def announce(plan: Plan, identity: Identity, variables: Variables, *, check_mode: bool) -> PlanData:
    """Print the plan, and return its data.

    Raises StageError if the hosts' expiry time comes before the estimated end of the run.
    """
    data = plan.data()
    now = datetime.datetime.now(datetime.UTC)
    if expiry_error := expiry.expiry_error(variables.context[0], data["seconds"]["total"][1], now):
        if not check_mode:
            raise StageError(expiry_error)
        data["notes"].append(f"A run would be refused now: {expiry_error}")
    tell_supervisor(identity["run_id"])
    facts, title = plan.facts(data), f"Plan of run {identity['run_id']}, scale {identity['scale']}"
    data["facts"] = [{"label": label, "text": text} for label, text in facts]
    marks = [mark for mark in plan.schedule.run["marks"] if mark != "hollow" or not plan.real_workers]
    lines = plan_lines(facts, data["notes"], marks, title)
    short_lines = short_plan(plan.lines(data), plan.warnings, title) + overflow_warnings(plan.warnings)
    show(lines if check_mode or verbose() else short_lines)
    return data


def tell_supervisor(run_id: str) -> None:
    """In a series, tell series/supervisor.py which run to clean up after an interruption."""
    if path := os.environ.get("_WARREN_LOAD_RUN_ID_FILE"):
        try:
            with open(path, "w", encoding="utf-8") as file:
                file.write(run_id)
        except OSError as error:
            raise StageError(f"{path} cannot be written ({error.strerror}): free up space for the results.") from None


def store(
    plan: Plan,
    data: PlanData,
    identity: Identity,
    recorded: Mapping[str, object],
    variables: Variables,
    controller_ahead: float,
) -> None:
    """Save the plan in begun.json, so that a report can still be made if the run is killed. Raises ResultsError.

    ``recorded`` holds the run's settings and file checksums, under the keys ``settings`` and ``digests``.
    """
    options = plan.schedule.run
    run = {
        "id": identity["run_id"],
        "started": time.time() - controller_ahead,  # the end of a killed run is known only by the generator's clock
        "cluster": options["name"],
        "scenario": identity["scenario"],
        "scale": identity["scale"],
        "services": data["services"],
        "replicas": options["replicas"],
        "containers": data["containers"],
        "image": options["image"],
        "dialect": options["dialect"],
        "keep": options["keep"],
        **{key: recorded[key] for key in ("settings", "digests") if recorded.get(key) is not None},
    }
    raw, templar, _loader = variables.context
    secrets = collect_secrets(raw, templar.template)
    begun_file = plain({"run": run, "marks": options["marks"], "plan": data}, secrets=secrets)
    # Add work_dir and steps only after secrets are masked, because masking could corrupt the path or the step keys.
    begun_file |= {"work_dir": options["run_dir"], "steps": unfinished.outline(plan.schedule.steps)}
    unfinished.begin(Path(identity["results_path"]), begun_file)


def recent_run_durations(results_dir: str, cluster: str, *, at_hand: bool | None) -> list[dict[str, float]]:
    """Return the container count and the await and cleanup durations of recent runs that had real containers.

    ``at_hand`` filters the runs by whether the image was already on the hosts. None disables the filter.
    """
    durations: list[dict[str, float]] = []
    results_home = run_folder(results_dir, "")
    for name in reversed(runs_in(results_home)[-MAX_RUNS_SEARCHED:]):
        try:
            document = load(results_home / name / "results.json", masked=False)  # masking is slow, and no text is used
        except ResultsError:
            continue
        row = _run_durations(document, cluster, at_hand)
        if row:
            durations.append(row)
        if len(durations) == MAX_RUNS_USED:
            break
    return durations


def _run_durations(document: Results, cluster: str, image_cached: bool | None) -> dict[str, float]:
    """Return a run's container count and phase durations.

    Return {} if the run is not comparable (for example, it used another cluster), or if some containers never ran.
    """
    measurements = document["measurements"]
    hosts, had_cold_hosts = measurements.containers.hosts, bool(measurements.containers.cold)
    settled = measurements.await_.settled and not in_rounds(measurements)
    if document["run"].get("cluster") != cluster or not hosts or not settled or image_cached is had_cold_hosts:
        return {}
    row = {
        "containers": measurements.await_.expected,
        "await": measurements.await_.duration,
        "cleanup": measurements.cleanup.duration,
    }
    return {name: value for name, value in row.items() if value} if row["containers"] and row["await"] else {}
