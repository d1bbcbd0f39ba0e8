# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fold and judge what was measured on one side of a round, as for any run."""

from __future__ import annotations

import base64
import re
import typing as t
from collections.abc import Mapping, Sequence
from pathlib import Path

from ...module_utils.generator.side_by_side.spec import CHECKS, SideResult
from ...module_utils.judge import per_step, rows
from ...module_utils.judge.judging import Objectives
from ...module_utils.node.state.state_folder import NAME
from ...module_utils.records.measurements.endings import WatchedStop
from ...module_utils.records.measurements.profiles import ProfileReport
from ...module_utils.records.measurements.resources import Cost
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.records.sampling import SamplerResult
from ...module_utils.records.shapes import load
from ...module_utils.records.step import StepRecord
from ...module_utils.text.masking import Secrets
from ..measure.containers import fleet_stats
from ..measure.processes import process_figures
from ..phases.folding import Observations
from ..phases.step import StepOutline
from ..report import reports
from ..results import node_logs
from ..results.file_masking import mask_file_content
from ..results.model import Environment, Owed, Results
from ..results.plain_data import encode
from ..results.run_folders import prepare, write
from ..run.end import verdict
from ..run.end.assembly import TimedRun, assemble
from ..run.end.fold import Recorded

# The objectives for which a round has measurements.
OBJECTIVES = (
    *("manager-memory", "api-latency-p50", "api-latency-p99", "list-average", "service-creation"),
    *(f"reads-during-{write}-{statistic}" for write in ("create", "delete") for statistic in ("p50", "p99")),
    *("failed-creations", "calls-answered", "wrong-replies", "calls-refused", "writes-applied"),
    *("containers-running", "containers-stable", "process-stability", "clean-stop"),
)
ROUND = "round"  # the phase that fails if a side aborts
_STEPS: list[StepOutline] = [
    {"key": name, "id": name, "phase": name, "beside": "", "merged": True, "separate": False}
    for name in ("create", "await", "latency", "settle")
]
_NO_SPACE = "no space left on device"  # ENOSPC, as Go and the C library word it
# The names that a host may give its files.
_FILE = re.compile(r"trace(-churn)?\.json|(profiles|samples)/[\w-]+(\.\w+)+")


class Known(t.NamedTuple):
    """The parts of a side's results.json that the controller knows without the round."""

    run: TimedRun
    environment: Environment
    marks: list[str]
    reads_back: bool  # whether the round was asked to read creates back


def judge(side: SideResult, run_facts: Known, objectives: Sequence[Mapping[str, object]], secrets: Secrets) -> Results:
    """Return the content of a side's results.json."""
    host = run_facts.environment.get("generator") or ""
    samplers = [load(SamplerResult, {**side["sampler"], "item": {"host": host}})] if side["sampler"] else []
    stops = _unclean_stops(side)
    observations = Observations(
        resources=process_figures.merge_sampler_results(samplers, managers=1),
        hollow=fleet_stats.merge_stats([stats for sampler in samplers for stats in sampler.hollow]),
        profiles=load(ProfileReport, {"profiles": side["profiles"]}),
        hosts=run_facts.environment["hosts"],
        generator=host,
        has_hollow_workers=True,
        managers=1,
        simulated="simulator" in run_facts.marks,
        cost=load(Cost, side["cost"]),
        fixed=run_facts.run["fixed"],
        endings=[stop.ending for stop in stops],
    )
    records = load(dict[str, StepRecord], side["records"])
    # A manager that did not start has no sampler to measure the disk, but a round has only one host.
    full_disk = {ROUND: StepRecord(_full_disk=True)} if not samplers and _NO_SPACE in side["error"].lower() else {}
    recorded = Recorded(
        _STEPS,
        records | full_disk,
        {ROUND: side["error"]} if side["error"] else {},
        observations,
        load(Measurements, side["start_up"]),
    )
    measured = [dict(row) for row in objectives if row["id"] in OBJECTIVES]
    applicable = rows.load_rows(rows.for_any_scenario(measured, rows.UNCLEAN_STOP) if stops else measured)
    scale, fail_at = run_facts.run["scale"], run_facts.run["fail_at"]
    owed = _owed(applicable, run_facts) if records else []
    folded, judgement = verdict.judge(
        verdict.Case(
            recorded,
            Objectives(applicable, scale, fail_at=fail_at, marks=run_facts.marks),
            owed,
            verdict.Setup(run_facts.environment, run_facts.marks, observations.fixed),
        )
    )
    logs = [node_logs.path_of(stop.ending.node) for stop in stops]
    return assemble(
        {
            "run": run_facts.run,
            "marks": run_facts.marks,
            "phases": [row for row in folded["phases"] if row["name"] in (ROUND, *records)],
            "environment": run_facts.environment,
            "plan": {"owed": owed} if records else {},
            "measurements": folded["measurements"],
            "audit": folded["audit"],
            "_verdict": judgement,
            "findings": [*folded["problems"], *records.get(CHECKS, StepRecord()).problems],
            "files": sorted([*filter(_FILE.fullmatch, side["files"]), *logs]),
        },
        secrets,
    )


def _unclean_stops(side: SideResult) -> list[WatchedStop]:
    """Return the manager's stop, if it was unclean and the host gave a name that a file may have."""
    stops = [load(WatchedStop, side["unclean_stop"])] if "unclean_stop" in side else []
    return [stop for stop in stops if NAME.fullmatch(stop.ending.node)]


def _owed(objectives: Sequence[rows.ValidObjective], run_facts: Known) -> list[Owed]:
    """Return the verdicts that a round owes: all of them, unless its services have no containers."""
    excused = () if run_facts.run.get("containers") else ("containers-stable",)
    judged = (
        row for row in per_step.applicable_objectives(objectives, "load", ()) if not (row.disabled or row.advisory)
    )
    owed = {row.id: Owed(id=row.id, label=row.label) for row in judged if row.id not in excused}
    if "wrong-replies" in owed and run_facts.reads_back:
        owed["wrong-replies"]["needs"] = ["replies.read_back"]
    return list(owed.values())


def write_files(side: SideResult, folder: Path, secrets: Secrets) -> None:
    """Write a side's samples, profiles and trace. Raises ResultsError."""
    prepare(folder)
    for name in filter(_FILE.fullmatch, side["files"]):
        content, path = base64.b64decode(side["files"][name]), folder / name
        prepare(path.parent)
        write(path, mask_file_content(path.name, content, secrets) if name.startswith("samples/") else content)
    for stop in _unclean_stops(side):
        node_logs.add_stop(folder, stop.ending.node, stop, secrets)


def write_results(document: Results, folder: Path) -> None:
    """Write a side's results and reports. Raises ResultsError."""
    write(folder / "results.json", encode(document))
    # The page would take a second and 2 MB for each run. report.yml writes it on demand.
    for name, content in reports.files(document, folder, page=False).items():
        write(folder / name, content)
