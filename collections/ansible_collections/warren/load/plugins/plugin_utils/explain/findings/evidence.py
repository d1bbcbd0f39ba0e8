# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The input and the output of the rules that produce findings."""

from __future__ import annotations

import copy
import dataclasses
import functools
import typing as t

from ....module_utils.judge import cause_evidence, cause_table, causes
from ....module_utils.records.audit import RunAudit
from ....module_utils.records.measurements.processes import ProcessRow
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.records.shapes import load
from ....module_utils.text.units import number, pluralize
from ...measure.faults import fault_episodes
from ...results import node_logs
from ...results.model import FindingRow, Results

PLAN = "plan"  # the id of a warning that the plan gave before the load
MAX_HOSTS_NAMED = 5  # the maximum number of hosts that are named in findings of one kind

# The playbooks that a finding can offer. report/command.py makes a command of each, for the reader's shell.
CLEANUP = "cleanup"
FROM_ERROR = "from-error"  # the command that an error message came with
PROFILE_VIEW = "profile-view"
REAL_WORKERS = "real-workers"  # the same run with real workers

# The roles of findings, besides those in cause_table.py. One without a role is a symptom.
COMMITS = "commits"  # a profile of waits that slow hardware can explain
CODE = "code"  # a profile of a sleep, which a busy host cannot explain
PREMISE = "premise"  # must be known to understand the cause
BUSY = "busy"  # the generator or a busy host disturbed the measurement
NOTICE = "notice"  # always in the summary, because nothing else reports it
PROFILES = (cause_table.STORED_PROFILE, COMMITS, CODE)


@dataclasses.dataclass(frozen=True)
class Finding:
    """An observation about a run.

    ``sentence`` states the observation, and ``because`` optionally gives a possible cause or a remedy. Both must be
    based on the run's measurements. A finding links to docs/known-defects.md only if the run showed that defect.
    """

    id: str
    severity: str
    sentence: str
    because: str = ""
    families: t.Sequence[str] = ()
    """The families of the objectives that it relates to."""
    role: str = ""
    objective: str = ""
    """The objective whose miss ``sentence`` states in more detail. The summary has only one of the two."""
    phase: str = ""
    """The phase whose failure it reports."""
    defects: t.Sequence[str] = ()
    """The known defects that it shows."""
    details: t.Sequence[str] = ()
    """Lines of evidence, such as a stack."""
    advice: str = ""
    """The one next step. It introduces ``command``, if there is one. Together they are the default ``because``."""
    command: str = ""
    """A rule sets it only for a program on another host. For a playbook, it sets ``offer``."""
    offer: str = ""
    arguments: t.Mapping[str, str] = dataclasses.field(default_factory=dict, hash=False)
    """The variables for the offered playbook."""
    explains: t.Sequence[str] | None = None
    """The objectives whose misses it explains. If None, its role is looked up in the table of causes."""
    step: str = ""
    """The step in which ``objective`` was missed, if several steps have that objective."""
    sign: str = ""
    """What tells its cause from others that miss ``objective``: the site of a crash, or a refused RPC."""

    def __post_init__(self) -> None:
        object.__setattr__(self, "because", self.because or ": ".join(filter(None, (self.advice, self.command))))

    @classmethod
    def from_row(cls, row: FindingRow) -> Finding:
        """Raises KeyError if the row is incomplete."""
        values: t.Mapping[str, t.Any] = row
        optional = {field.name for field in dataclasses.fields(cls)} - {"id", "severity", "sentence"}
        return cls(row["id"], row["severity"], row["sentence"], **{key: values[key] for key in optional & row.keys()})

    def row(self) -> FindingRow:
        """Return the finding as results.json stores it."""
        stored = {name: value for name, value in vars(self).items() if value or name in ("because", "families")}
        if self.explains is not None:
            stored["explains"] = self.explains
        return t.cast(
            "FindingRow",
            {name: value if isinstance(value, (str, dict)) else list(value) for name, value in stored.items()},
        )


Rule = t.Callable[["Evidence"], t.Iterator[Finding]]


def about(*families: str, role: str = "") -> t.Callable[[Rule], Rule]:
    """Set the default families and role for a rule's findings."""

    def declare(rule: Rule) -> Rule:
        @functools.wraps(rule)
        def apply(evidence: Evidence) -> t.Iterator[Finding]:
            for finding in rule(evidence):
                yield dataclasses.replace(finding, families=finding.families or families, role=finding.role or role)

        return apply

    return declare


def for_each_fault(rule: Rule) -> Rule:
    """Make a rule that reads the measurements of one fault step apply to each of them."""

    @functools.wraps(rule)
    def apply(evidence: Evidence) -> t.Iterator[Finding]:
        for measurements in fault_episodes.each(evidence.measurements):
            episode = copy.copy(evidence)
            episode.measurements = measurements
            yield from rule(episode)

    return apply


def explaining(finding: Finding, misses: t.Collection[cause_evidence.Miss]) -> Finding:
    """Return the finding as a cause of these misses, and of no others."""
    families, names = {miss.family for miss in misses}, {miss.name for miss in misses if miss.name}
    return dataclasses.replace(finding, families=sorted(families), explains=sorted(names))


class Evidence:
    """The parts of a run's results that the rules read."""

    def __init__(self, document: Results) -> None:
        run = document.get("run", {})
        judgements = document.get("judgement", {}).get("objectives", [])
        failing = [entry for entry in judgements if entry.get("failing")]
        self.causes = causes.Causes(document.get("measurements", {}), failing)
        self.measurements: Measurements = self.causes.measurements
        self.audit = load(RunAudit, document.get("audit", {}))
        self.environment = document.get("environment", {})
        self.marks = run.get("marks", [])
        self.phases = run.get("phases", [])
        self.kept_logs = node_logs.kept(document) if document.get("files") else []
        self.keep = run.get("keep", False)
        self.pulled_before = run.get("settings", {}).get("image_pull") == "before"
        self.objectives = [entry["id"] for entry in judgements]
        self.missed = list(map(cause_evidence.objective_id, failing))
        self.missed_families = set(map(causes.family, failing))
        self.misses = [
            self.causes.miss(entry)
            for entry in judgements
            if entry.get("failing") or entry.get("verdict") in ("fail", "invalid", "inconclusive")
        ]
        self.invalid = [entry for entry in failing if entry.get("verdict") == "invalid"]
        self.unjudged = [entry for entry in judgements if entry.get("verdict") == "not judged"]

    def log_place(self, row: ProcessRow) -> str:
        """Say where the log of a sampled process can be read, or return "" if that is unknown."""
        return node_logs.place(self.kept_logs, row.name, row.log.place, row.host)

    @property
    def clock_factor(self) -> float:
        """The factor by which the simulator's timers ran faster than Warren's."""
        return self.environment.get("clock_factor") or 1.0

    @property
    def scheduler_period(self) -> float | None:
        """The scheduler's period in seconds, if this run measured it."""
        return self.measurements.latency.probes.scheduler_period.value

    def processes(self) -> list[ProcessRow]:
        """Return the rows of all sampled processes."""
        return [*self.measurements.resources.nodes, *self.measurements.resources.others]

    def manager_with_mapped_peak(self) -> ProcessRow | None:
        """Return the manager whose memory peak exceeded the limit and was mostly memory-mapped files, or None."""
        managers = self.measurements.resources.managers
        row = max(managers, key=lambda manager: manager.rss_peak.value or 0.0, default=ProcessRow())
        peak, mapped = row.rss_peak.value, row.mapped_at_peak.value
        return row if "manager-memory" in self.missed and peak and mapped and mapped > peak / 2 else None

    def stuck_on_workers(self) -> bool:
        """Return whether most containers that missed the wait's deadline were placed early, but not started."""
        return cause_evidence.stuck_on_workers(self.measurements)

    def explained_by(self, cause: str, facts: t.Mapping[str, object] | None = None) -> list[cause_evidence.Miss]:
        """Return the failed and undecided objectives that a cause in the table explains."""
        return [miss for miss in self.misses if self.causes.explains(cause, miss, facts)]

    def timed_methods(self) -> set[str]:
        """Return the RPCs that the latency and throughput steps timed."""
        return {*self.measurements.latency.mix, *self.measurements.throughput.mix}


def shown(value: float | None) -> str:
    """Format a number for a sentence, or as ``?`` if it was not measured."""
    return "?" if value is None else number(value)


def format_count(count: int | None, thing: str, things: str = "") -> str:
    """Format a count with its noun: ``1 poll``, ``3 polls``, or ``? polls`` if it was not measured."""
    return f"? {things or thing + 's'}" if count is None else pluralize(count, thing, things)


def largest_first(counts: t.Mapping[str, int]) -> dict[str, int]:
    """Return the counts that are not 0, the largest first."""
    return dict(sorted((pair for pair in counts.items() if pair[1]), key=lambda pair: (-pair[1], pair[0])))


def format_counts(counts: t.Mapping[str, int], what: str = "") -> str:
    """Format up to three counts as a suffix such as `` (3 x no leader, 1 x timed out)``, or "" if there are none."""
    if not counts:
        return ""
    parts = [f"{count} {name}" if what else f"{count} x {name}" for name, count in list(counts.items())[:3]]
    overflow = f", {len(counts) - 3} more kinds" if len(counts) > 3 else ""
    return f" ({what + ': ' if what else ''}{', '.join(parts)}{overflow})"
