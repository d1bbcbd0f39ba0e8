# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Read what a part of qualify.yml found."""

from __future__ import annotations

import dataclasses
from collections.abc import Sequence
from pathlib import Path

from ...module_utils.api.known_defects import DEFECTS, NOT_TESTED
from ...module_utils.judge.blame import NO_LIMITS
from ...module_utils.judge.cause_key import CauseKey
from ...module_utils.judge.cause_table import MATTER_OF_DEGREE
from ...module_utils.judge.causes import Causes
from ...module_utils.judge.model import Judgement, RunVerdict
from ...module_utils.judge.rows import ObjectiveError
from ...module_utils.records.measurements.tree import Measurements
from ..ansible_glue import shell
from ..display.wording import display_path
from ..measure.processes.kept import managers
from ..report import wording
from ..report.command import relocate
from ..report.content import run_problems
from ..report.model import Problem
from ..results.loader import load
from ..results.model import PhaseRow, Results
from ..results.results_error import ResultsError
from ..series.record import Attempt, Series
from .excuses import Excused, excuse
from .migration import migrate_part
from .parts import HYBRID, LOAD, NAMES, SERVICES, WITH_CONTAINERS, WITH_FAULT, WORKER

NO_CLUSTER = "no cluster was ready for a load"


@dataclasses.dataclass(frozen=True)
class PartResult:
    """What a part found. Without ``run``, it left no results."""

    name: str
    verdict: RunVerdict
    green: bool
    seconds: float
    problems: Sequence[Problem]
    run: Excused | None = None
    folder: Path | None = None
    host_error: str = ""
    """What the machine turned out to lack for the part's real containers."""
    can_show_leaks: bool = False

    @property
    def judgements(self) -> list[Judgement]:
        """The judgements that no known defect excuses."""
        return self.run.document["judgement"]["objectives"] if self.run else []

    @property
    def measurements(self) -> Measurements:
        return self.run.document["measurements"] if self.run else Measurements()

    @property
    def phases(self) -> list[PhaseRow]:
        return self.run.document["run"]["phases"] if self.run else []

    @property
    def defects(self) -> Sequence[str]:
        """The known defects that it adds to the scorecard. Those of the hybrid node belong to other rows."""
        return self.run.defects if self.run and self.name != HYBRID else ()

    @property
    def never_came_up(self) -> bool:
        """Whether the part ended before its load, because of its cluster."""
        failed = any((phase["name"], phase["status"]) == ("bring-up", "failed") for phase in self.phases)
        return "start" in self.measurements or (failed and "create" not in self.measurements)

    @property
    def has_hollow_workers(self) -> bool:
        return self.run is not None and "hollow" in self.run.document["run"].get("marks", ())

    @property
    def names(self) -> tuple[str, ...]:
        """The parts that it stands for. With real workers, the part `services` does the job of the part `worker`."""
        has_real_workers = self.name == SERVICES and self.run is not None and not self.has_hollow_workers
        return (self.name, WORKER) if has_real_workers else (self.name,)


def read_part(series: Series, attempt: Attempt) -> PartResult:
    """Judge a part by its results. If it has none that can be read, it is an error."""
    folder, error = series.folder / attempt.side / attempt.run, attempt.error
    try:
        if attempt.run:
            document = load(folder / "results.json")
            relocate(document, folder)
            can_show_leaks = _can_show_leaks(document)
            migrate_part(attempt.side, document)
            run = excuse(document)
            judgement = run.document["judgement"]
            if attempt.side in (*WITH_CONTAINERS, *DEFECTS) and (lack := _host_error(run.document)):
                unjudged = Problem("not judged", wording.sentence(lack, capital=True), cause_key=CauseKey(lack))
                return PartResult(attempt.side, "not judged", False, attempt.seconds, [unjudged], run, folder, lack)
            if attempt.side in DEFECTS and _only_lacks_other_evidence(attempt.side, run.document):
                return PartResult(attempt.side, "pass", True, attempt.seconds, (), run, folder)
            problems = run_problems(run.document)
            if not (problems or judgement["green"]):
                reason = wording.sentence(wording.verdict_parts(run.document)[1])
                problems = (Problem(judgement["verdict"], reason, cause_key=CauseKey(reason)),)
            part = PartResult(
                attempt.side, judgement["verdict"], judgement["green"], attempt.seconds, problems, run, folder
            )
            return dataclasses.replace(part, can_show_leaks=can_show_leaks)
    except (ResultsError, ObjectiveError) as damage:
        error = error or str(damage)
    title, command = shell.split_error(error)
    log = series.log(series.attempts.index(attempt), attempt.side)
    problem = Problem("error", title, effects=[f"Its output is in {display_path(log)}."], cause_key=CauseKey(title))
    if command:
        problem = dataclasses.replace(problem, advice="Run", command=command)
    return PartResult(attempt.side, "error", False, attempt.seconds, [problem])


def _only_lacks_other_evidence(defect: str, document: Results) -> bool:
    """Return whether a reproducer has answered, and Warren missed nothing. It owes no verdict but that answer.

    So it does not matter if a busy host spoiled one of its times.
    """
    judgement, answer = document["judgement"], document["measurements"].defects.get(defect)
    if answer is None or answer.state == NOT_TESTED or document["audit"].test_bed:
        return False
    rows, table = judgement["objectives"], Causes(document["measurements"])
    seems_to_miss = any(row.get("failing") for row in rows if row["verdict"] == "inconclusive")
    spoiled_count = any(MATTER_OF_DEGREE not in table.miss(row).traits for row in rows if row["verdict"] == "invalid")
    return judgement["verdict"] in ("inconclusive", "not judged", "invalid") and not (seems_to_miss or spoiled_count)


def _can_show_leaks(document: Results) -> bool:
    """Return whether the run's release looked for leaks, and had a real manager that runs no containers."""
    measurements, is_real = document["measurements"], "simulator" not in document["run"].get("marks", ())
    return "kept" in measurements and is_real and bool(managers(measurements))


def _host_error(document: Results) -> str:
    if document["judgement"]["verdict"] not in ("error", "invalid"):
        return ""
    if bed_failure := document["audit"].test_bed:
        return bed_failure.failure if bed_failure.kind == NO_LIMITS else ""
    return document["measurements"].container_trial.error or ""


def no_cluster_came_up(parts: Sequence[PartResult]) -> bool:
    """Return whether further parts would only fail to start too.

    A failed worker says nothing about hollow ones, and a reproducer may provoke a failed start.
    """
    return bool(parts) and all(part.never_came_up and part.name not in (*WITH_CONTAINERS, *DEFECTS) for part in parts)


def spoiled_parts(parts: Sequence[PartResult]) -> dict[str, str]:
    """Return the parts that could only repeat a miss of the finished ``parts``, each with the reason.

    A fault is injected only once the containers run. The parts with the build's own worker may fare otherwise, and so
    may any part after a crash.
    """
    if no_cluster_came_up(parts):
        return dict.fromkeys((*NAMES, *DEFECTS), NO_CLUSTER)
    for part in (part for part in parts if part.name in (LOAD, SERVICES)):
        missed = {row["id"] for row in part.judgements if row["verdict"] == "fail"}
        none_ran = part.measurements.await_.ever_running == 0
        if none_ran and "containers-running" in missed and "process-stability" not in missed:
            return dict.fromkeys((*WITH_FAULT, *DEFECTS), f"no container ran in the part {part.name}")
    return {}
