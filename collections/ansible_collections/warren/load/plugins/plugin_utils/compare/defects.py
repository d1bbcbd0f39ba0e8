# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compare which of Warren's known defects two sets of runs showed."""

from __future__ import annotations

import dataclasses
import typing as t

from ...module_utils.api.known_defects import ABSENT, DEFECTS, NOT_TESTED, SEEN, START_PANIC, Defect
from ...module_utils.records.measurements.defects import DefectRow
from ...module_utils.stats.shifts import fisher
from ...module_utils.text.units import pluralize
from ..results.model import Results
from .changes import NO_CHANGE
from .sets import RunSet

DefectVerdict = t.Literal[
    "relapsed", "not fixed", "repaired", "not seen", "more frequent", "rarer", "undecided", "not ruled out", "no change"
]
RELAPSED: t.Final = "relapsed"
NOT_FIXED: t.Final = "not fixed"
REPAIRED: t.Final = "repaired"
NOT_SEEN: t.Final = "not seen"
MORE_FREQUENT: t.Final = "more frequent"
RARER: t.Final = "rarer"
UNDECIDED: t.Final = "undecided"
NOT_RULED_OUT: t.Final = "not ruled out"
ALPHA = 0.01  # shared by all rare defects; each other defect is tested at this level
# The p-value if a defect is missing from 3 of 3 base rounds, but in only 1 of 3 new rounds.
_LOST_EVIDENCE = 0.2


class DefectTally(t.NamedTuple):
    """Of a side's ``trials``, how many showed a defect, and how many did not although they could have.

    ``absent`` counts those of the ``unseen`` that would also have shown a half-done fix.
    """

    seen: int
    unseen: int
    trials: int
    unit: str
    absent: int = 0

    @property
    def tested(self) -> int:
        return self.seen + self.unseen

    @property
    def mostly_unseen(self) -> bool:
        return not self.seen and 2 * self.unseen > self.trials

    @property
    def mostly_seen(self) -> bool:
        return self.seen > self.unseen

    def text(self, side: str) -> str:
        if not self.trials:
            return f"{NOT_TESTED} in the {side} runs"
        state = SEEN if self.seen or not self.unseen else ABSENT if self.absent == self.unseen else NOT_SEEN
        return f"{state} in {self.seen or self.unseen} of {pluralize(self.trials, f'{side} {self.unit}')}"


@dataclasses.dataclass(frozen=True)
class DefectChange:
    """How a defect changed between the sides. ``listed`` is true if warren_load_fixed listed it for the new runs."""

    defect: Defect
    base: DefectTally
    new: DefectTally
    verdict: DefectVerdict
    listed: bool
    note: str = ""  # the note from the last new run that showed the defect

    @property
    def fails(self) -> bool:
        return self.verdict in (RELAPSED, NOT_FIXED, MORE_FREQUENT)

    @property
    def green(self) -> bool:
        return not self.fails and self.verdict != NOT_RULED_OUT

    @property
    def differs(self) -> bool:
        return self.verdict not in (NO_CHANGE, UNDECIDED)


def state_in(document: Results, defect: Defect) -> str:
    return _row(document, defect).state


def compare_defects(base: RunSet, new: RunSet, *, test_rare: bool = True) -> list[DefectChange]:
    """Return a change for each defect that a run tested, or that is listed for the new runs.

    Only one call for each comparison may have ``test_rare``, or the chances of a false alarm would add up.
    """
    listed_as_fixed = {name for run in (*new.documents, *new.broken) for name in run["run"].get("fixed", [])}
    tallies = {defect: (_tally(base, defect), _tally(new, defect)) for defect in DEFECTS.values()}
    rare = [defect for defect, sides in tallies.items() if defect.rare and all(side.trials for side in sides)]
    changes = []
    for defect, (before, after) in tallies.items():
        if not defect.rare:
            verdict = _verdict(before, after, sum(map(_records_defects, new.documents)))
        else:
            verdict = _rare_verdict(before, after, ALPHA / len(rare)) if test_rare and defect in rare else UNDECIDED
        doubtful_runs = [run for run in new.documents if _row(run, defect).doubtful]
        if defect.id in listed_as_fixed and after.seen and verdict != RELAPSED:
            verdict = NOT_FIXED
        elif defect.id in listed_as_fixed and doubtful_runs and not after.seen:
            verdict = NOT_RULED_OUT
        if before.trials or after.trials or defect.id in listed_as_fixed:
            runs_with_defect = (run for run in reversed([*new.broken, *new.documents]) if state_in(run, defect) == SEEN)
            note = next((_row(run, defect).note for run in (*runs_with_defect, *doubtful_runs)), "")
            changes.append(DefectChange(defect, before, after, verdict, defect.id in listed_as_fixed, note))
    return changes


def _records_defects(document: Results) -> bool:
    """Return whether a run can record defects. Releases before 0.6 stored neither them nor the list of fixed ones."""
    return "defects" in document["measurements"] or "fixed" in document["run"]


def _is_relapse(base: DefectTally, new: DefectTally) -> bool:
    """Return whether the defect is back, judging by the runs that tested it.

    The first rule serves sets that are too small for Fisher's test.
    """
    if base.unseen and not base.seen and new.mostly_seen:
        return True
    return fisher(base.seen, base.tested, new.seen, new.tested) <= ALPHA


def _verdict(base: DefectTally, new: DefectTally, new_runs: int) -> DefectVerdict:
    """Judge a defect that is not rare. ``new_runs`` counts the finished new runs that can record defects."""
    if _is_relapse(base, new):
        return RELAPSED
    at_worst = new._replace(seen=max(new.seen, new_runs - new.unseen))
    lost_evidence = fisher(base.trials - base.unseen, base.trials, at_worst.seen, at_worst.tested) <= _LOST_EVIDENCE
    if lost_evidence and _is_relapse(base, at_worst):
        return NOT_RULED_OUT
    if base.mostly_seen and new.mostly_unseen:
        return _gone(new)
    sides_agree = (base.mostly_seen and new.mostly_seen) or (base.mostly_unseen and new.mostly_unseen)
    return NO_CHANGE if sides_agree else UNDECIDED


def _rare_verdict(base: DefectTally, new: DefectTally, alpha: float) -> DefectVerdict:
    if fisher(base.seen, base.trials, new.seen, new.trials) <= alpha:
        return MORE_FREQUENT
    if fisher(new.seen, new.trials, base.seen, base.trials) <= alpha:
        return RARER if new.seen else _gone(new)
    return NO_CHANGE


def _gone(new: DefectTally) -> DefectVerdict:
    return REPAIRED if new.absent else NOT_SEEN


def _row(document: Results, defect: Defect) -> DefectRow:
    return document["measurements"].defects.get(defect.id) or DefectRow(state="not tested", note="")


def _tally(runs: RunSet, defect: Defect) -> DefectTally:
    """Return how often a set of runs showed a defect, and how often it ruled the defect out.

    Each run is one trial, because events within a run are not independent. Manager starts are, so for the start-up
    panic each start is a trial.
    """
    documents = (*runs.documents, *runs.broken)
    rows = [_row(run, defect) for run in documents]
    # Earlier releases let any run call a defect absent.
    absent = sum(
        state_in(run, defect) == ABSENT and defect.is_decided_by(run["environment"].get("reproduces", ""))
        for run in documents
    )
    if defect == START_PANIC:
        counts = [(row.count, row.of) for row in rows if row.count is not None and row.of]
        return DefectTally(sum(count for count, _of in counts), 0, sum(of for _count, of in counts), "start", absent)
    seen, unseen = sum(row.state == SEEN for row in rows), sum(map(_is_unseen, rows))
    if defect.rare:
        return DefectTally(seen, 0, seen + unseen, "run", absent)
    # A finished run counts even if it did not test the defect. An aborted one does not, because it was repeated.
    untested = sum(row.state != SEEN and not _is_unseen(row) for row in rows[: len(runs.documents)])
    return DefectTally(seen, unseen, seen + unseen + untested if seen or unseen else 0, "run", absent)


def _is_unseen(row: DefectRow) -> bool:
    return row.state == ABSENT or (row.state == NOT_TESTED and bool(row.of))
