# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Ask cause_table.py what explains a miss, and group a run's misses by their cause.

Objectives, findings and failed phases declare their family. Verdicts, findings and reports all query the table through
this file.
"""

from __future__ import annotations

import math
import typing as t

from ..api.known_defects import SEEN
from ..records.measurements.tree import Measurements
from ..records.shapes import load, load_sections
from . import cause_evidence, cause_table, row_defaults
from .cause_evidence import CauseCase, Miss, Seen
from .model import Judgement, as_dict

# The families of related objectives and findings. Causes are listed before their symptoms.
FAMILIES = (
    *("crash", "writes", "replies", "refusals", "failover", "calls", "reads", "creates", "workers", "containers"),
    *("rollout", "memory", "leaks", "capacity", "cleanup", "placement", "cpu", "raft", "reconciler", "stop"),
    "features",
)
# The family of the objectives that a phase misses if it cannot finish its work.
PHASE_FAMILIES = {
    "create": "creates",
    "await": "containers",
    "scale": "rollout",
    "rolling_update": "rollout",
    "delete": "cleanup",
    "kill_containers": "containers",
    "unstartable": "containers",
    "worker_trial": "containers",
    "features": "features",
    "probe": "failover",
    "recovery": "workers",
    "cleanup": "cleanup",
}
_ROOT_CAUSES = ("crash", "replies", "writes")


def has_trait(entry: t.Mapping[str, object], trait: str) -> bool:
    return trait in row_defaults.kind(entry).get("traits", ())


def family(entry: t.Mapping[str, object]) -> str:
    """Return the name of the family of related objectives that this one belongs to, or its own id if there is none."""
    return str(entry.get("family") or row_defaults.family(str(entry.get("id"))))


def phase_family(phase: t.Mapping[str, object]) -> str:
    return str(phase.get("family") or PHASE_FAMILIES.get(str(phase.get("name")), ""))


def failed_phase(name: str, families: t.Sequence[str] = ()) -> Miss:
    """Return the Miss that stands for a failed phase. It belongs to the first of ``families``."""
    return Miss(f"phase {name}", next(iter(families), ""), frozenset({cause_table.PHASE}))


class Causes:
    """The table of causes, applied to a run's measurements and to the judgements of its misses."""

    def __init__(self, measurements: t.Mapping[str, object], missed: t.Sequence[t.Mapping[str, object]] = ()) -> None:
        # Users of the module judge bring their own sections.
        self.measurements = (
            measurements if isinstance(measurements, Measurements) else load_sections(Measurements, measurements)
        )
        self.missed = missed

    def miss(self, entry: t.Mapping[str, object]) -> Miss:
        """Return the Miss that describes a judgement in the table's terms."""
        name, marks = cause_evidence.objective_id(entry), entry.get("marks")
        traits = {
            cause_table.SYMPTOM: family(entry) not in _ROOT_CAUSES,
            cause_table.MATTER_OF_DEGREE: has_trait(entry, "late-work")
            or (entry.get("direction") != "equal" and not has_trait(entry, "bounded-count")),
            cause_table.TIMED_OUT: entry.get("at_least") or cause_evidence.unanswered_calls(entry),
            cause_table.HOLLOW: isinstance(marks, (list, tuple)) and "hollow" in marks,
            cause_table.UNDECIDED: entry.get("verdict") in ("invalid", "inconclusive", "not judged"),
        }
        nodes = cause_evidence.nodes_of(name, self.measurements)
        return Miss(
            name,
            family(entry),
            frozenset(filter(traits.get, traits)),
            str(entry.get("path", "")),
            nodes,
            self._topic(entry),
        )

    def _topic(self, entry: t.Mapping[str, object]) -> str:
        if cause_evidence.objective_id(entry) != "side-effects":
            return row_defaults.kind(entry).get("topic", "")
        effects = cause_evidence.side_effects_of(self.measurements, entry.get("step"))
        if cause_evidence.only_records_were_harmed(effects):
            return cause_table.RECORDS
        return f"during {effects.phase}" if effects.prompted else ""

    def rank(self, entry: t.Mapping[str, object]) -> int:
        """Return a miss's rank within its family. One that only followed another change of containers ranks last."""
        is_effect = {
            "side-effects": cause_evidence.side_effects_of(self.measurements, entry.get("step")).prompted == [],
            "containers-died": self.measurements.invariants.surplus_first,
        }
        return -1 if is_effect.get(cause_evidence.objective_id(entry)) else row_defaults.kind(entry).get("rank", 0)

    def weight(
        self, cause: str, miss: Miss | t.Mapping[str, object], seen: t.Mapping[str, object] | None = None
    ) -> float:
        """Return how well a cause explains a miss, from 0 to about 1. ``seen`` is the run's record of the cause."""
        case = self.case(miss, seen)
        return max((row.weight * (row.size(case) if row.size else 1.0) for row in _rows(cause, case)), default=0.0)

    def case(self, miss: Miss | t.Mapping[str, object], seen: t.Mapping[str, object] | None = None) -> CauseCase:
        described = miss if isinstance(miss, Miss) else self.miss(miss)
        return CauseCase(described, load(Seen, seen or {}), self.measurements, self.missed)

    def explains(
        self, cause: str, miss: Miss | t.Mapping[str, object], seen: t.Mapping[str, object] | None = None
    ) -> bool:
        return self.weight(cause, miss, seen) > 0

    def follows_from(self, cause: Judgement, miss: Miss | t.Mapping[str, object]) -> bool:
        """Return whether a miss belongs to the same problem as the missed objective ``cause``."""
        cause_miss, effect = self.miss(cause), miss if isinstance(miss, Miss) else self.miss(miss)
        is_phase = isinstance(miss, Miss) and cause_table.PHASE in miss.traits
        is_alike = cause_miss.family == effect.family and (is_phase or cause_miss.topic == effect.topic)
        return is_alike or self.is_effect_of(cause, effect)

    def is_effect_of(self, cause: Judgement, effect: Miss) -> bool:
        """Return whether the table names the missed objective ``cause`` as a cause of another miss."""
        cause_miss = self.miss(cause)
        if cause_table.UNDECIDED in cause_miss.traits:  # an uncertain cause explains no undecided miss or failed phase
            effect = effect._replace(traits=effect.traits - {cause_table.UNDECIDED, cause_table.PHASE})
        cause_record = Seen(nodes=list(cause_miss.nodes), value=cause.get("value"))
        return any(
            self.explains(f"missed {name}", effect, cause_record) for name in (cause_miss.name, cause_miss.family)
        )

    def is_overloaded(self) -> bool:
        return cause_evidence.overloaded(self.case(Miss("")))


def _rows(cause: str, case: CauseCase) -> t.Iterator[cause_table.Cause]:
    """Yield the rows of a cause that explain the case's miss."""
    for row in cause_table.CAUSES:
        is_listed = row.name == cause and case.miss.is_among(row.explains)
        is_there = not row.same_node or case.miss.is_on(case.seen.nodes)
        if is_listed and is_there and all(need(case) for need in row.needs):
            yield row


def _defect_case(defect: str, miss: t.Mapping[str, object], results: t.Mapping[str, object]) -> CauseCase | None:
    """Return the case of a known defect as the cause of a miss, or None if the stored run did not see the defect."""
    table = Causes(as_dict(results.get("measurements")))
    sighting = table.measurements.defects.get(defect)
    return table.case(miss, sighting) if sighting and sighting.state == SEEN else None


def defect_explains(defect: str, miss: t.Mapping[str, object], results: t.Mapping[str, object]) -> bool:
    """Return whether a stored run saw a known defect, and whether that explains the judgement ``miss`` of the run."""
    case = _defect_case(defect, miss, results)
    return case is not None and any(_rows(f"defect {defect}", case))


class Amounts(t.NamedTuple):
    missed: float  # the gap between a value and its limit; infinite if the data has a gap
    explained: float  # how much of it a known defect can explain


def defect_amounts(defect: str, miss: Judgement, results: t.Mapping[str, object]) -> Amounts | None:
    """Return how much of a miss ``defect`` can explain, or None if the run did not see it or it has no bound."""
    case = _defect_case(defect, miss, results)
    if case is None or miss["value"] is None or miss["limit"] is None:
        return None
    rows = _rows(f"defect {defect}", case)
    bound = max((row.up_to for row in rows if row.up_to), key=lambda bound: bound.amount(case), default=None)
    if bound is None:
        return None
    is_open_ended = (miss.get("partial") or miss.get("at_least")) and not bound.is_ceiling
    return Amounts(math.inf if is_open_ended else abs(miss["value"] - miss["limit"]), bound.amount(case))


def defect_fully_explains(defect: str, miss: Judgement, results: t.Mapping[str, object]) -> bool:
    amounts = defect_amounts(defect, miss, results)
    return amounts is not None and amounts.missed <= amounts.explained


def shown_by(defects: t.Iterable[str]) -> tuple[str, ...]:
    """Return the id prefixes of the findings that show these defects best."""
    cause_names = {f"defect {name}" for name in defects}
    return tuple(row.shown_by for row in cause_table.CAUSES if row.name in cause_names and row.shown_by)


def blocks_later_steps(entry: Judgement) -> bool:
    """Return whether a failure of this objective explains the failure of any phase."""
    return Causes({}).explains(f"missed {family(entry)}", failed_phase(""))


def group_by_cause(
    missed: t.Sequence[Judgement], leading: str = "", measurements: t.Mapping[str, object] | None = None
) -> list[list[Judgement]]:
    """Group missed objectives by their likely cause.

    In each group, the first objective is the cause and the rest are its symptoms. Root causes are listed first.
    The objective with the id ``leading`` is known to be a cause, and follows only a crash or a lost write.
    """
    table = Causes(measurements or {}, missed)
    ranked_before = ({"containers-running": "calls"} if table.is_overloaded() else {}) | {leading: "replies"}
    if cause_evidence.load_was_multiplied(table.case(Miss(""))):
        ranked_before["containers-stable"] = "refusals"

    def rank(entry: Judgement) -> tuple[int, ...]:
        name, family_name = cause_evidence.objective_id(entry), family(entry)
        if name in ranked_before:
            return (FAMILIES.index(ranked_before[name]),)
        return (
            (*FAMILIES, family_name).index(family_name),
            -table.rank(entry),
            entry.get("direction") != "equal",  # wrong counts rank before slow timings
        )

    groups: list[list[Judgement]] = []
    for entry in sorted(missed, key=rank):
        group = next((group for group in groups if table.follows_from(group[0], entry)), None)
        if group is None:
            groups.append([entry])
        else:
            group.append(entry)
    return groups
