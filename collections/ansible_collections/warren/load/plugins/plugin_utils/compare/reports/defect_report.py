# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the report on two sets of runs says about known defects."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence

from ....module_utils.api.known_defects import worst_first
from ....module_utils.text.units import all_of
from ...display.blocks import Note
from ...report.model import CaseState, JUnitCase
from ..defects import NOT_FIXED, NOT_RULED_OUT, NOT_SEEN, RARER, RELAPSED, REPAIRED, UNDECIDED, DefectChange
from .cause_blocks import Block, at_size
from .set_report import with_blocks

JUNIT_CLASS = "warren.load.defects"
_PREDICATES = {RELAPSED: "is back", NOT_FIXED: "is listed as fixed, but was seen", NOT_RULED_OUT: "may be back"}


def relapses(changes: Iterable[DefectChange], size: str = "") -> Iterator[Block]:
    """Yield a block for each defect that prevents a pass. ``size`` is the label of a large size, if any."""
    for change in (change for change in changes if not change.green):
        defect, predicate = change.defect, _PREDICATES.get(change.verdict, f"is {change.verdict}")
        brief = at_size(size, f"{'the' if size else 'The'} defect {defect.id} {predicate}")
        evidence = [f"It was {_counts(change)}."]
        if change.note:
            evidence.append(f"In the last such run: {change.note}.")
        yield Block(
            "fail" if change.fails else "invalid",
            f"{brief}: {defect.symptom}.",
            evidence=evidence,
            effects=[f"See {defect.reference}."] if change.fails else [],
            brief=brief,
            cause=defect,
            again=at_size(size, f"it was also {change.new.text('new')}."),
        )


def repairs(changes: Sequence[DefectChange]) -> list[Block]:
    """Return a block for the defects that are repaired, and one for those that only their reproducer can decide."""
    blocks = []
    for verdict in (REPAIRED, NOT_SEEN):
        if not (gone := [change for change in changes if change.verdict == verdict]):
            continue
        ids = [change.defect.id for change in gone]
        subject = f"The defects {all_of(ids)} are" if ids[1:] else f"The defect {ids[0]} is"
        evidence = [f"In the base, {change.defect.symptom} ({change.base.text('base')})." for change in gone]
        if verdict == REPAIRED:
            listed = ",".join(change.defect.id for change in changes if change.listed or change in gone)
            hint = f"To fail any run that shows a relapse, set warren_load_fixed={listed}"
            title, effects = f"{subject} repaired.", [] if all(change.listed for change in gone) else [hint]
        else:
            hint = f"This load can miss a half-done fix. To rule that out, run qualify.yml with part={','.join(ids)}"
            title, effects = f"{subject} no longer seen.", [hint]
        blocks.append(Block("pass", title, evidence=evidence, effects=effects))
    return blocks


def most_telling(changes: Iterable[DefectChange]) -> list[DefectChange]:
    """Return one change for each defect, given those of the small rounds and then those of each large size.

    A repair counts only if the new program showed the defect at no size.
    """
    by_defect: dict[str, list[DefectChange]] = {}
    for change in changes:
        by_defect.setdefault(change.defect.id, []).append(change)
    return [
        max(
            group,
            key=lambda change: (
                change.fails,
                not change.green,
                bool(change.new.seen),
                change.differs,
                change.verdict != UNDECIDED,
            ),
        )
        for group in by_defect.values()
    ]


def remarks(changes: Sequence[DefectChange]) -> list[Note]:
    """Return notes on the defects that neither regressed nor were repaired."""
    seen_in_both = [change for change in changes if change.base.seen and change.new.seen and not change.differs]
    items = [Note(_line(change)) for change in changes if change.verdict == RARER]
    items += [
        Note(_line(change))
        for change in changes
        if change.verdict == UNDECIDED and change.new.seen and change not in seen_in_both
    ]
    if seen_in_both:
        defects = worst_first([change.defect.id for change in seen_in_both])
        items.append(Note(f"Seen in both programs: {'; '.join(defect.heading for defect in defects)}."))
    listed_unchanged = [change for change in changes if change.listed and not change.differs]
    for title, group in (
        ("Listed as fixed, and not seen", [change for change in listed_unchanged if change.new.unseen]),
        ("Listed as fixed, but not tested", [change for change in listed_unchanged if not change.new.unseen]),
    ):
        items += [Note(f"{title}: {all_of([change.defect.id for change in group])}.")] if group else []
    return items


def case(change: DefectChange) -> JUnitCase:
    """Return the JUnit test case of a defect."""
    decided = change.new.unseen or change.differs if change.listed else change.verdict != UNDECIDED
    state: CaseState = "failure" if not change.green else "passed" if decided else "skipped"
    text = _line(change)
    test_case = JUnitCase(JUNIT_CLASS, f"{change.defect.id}: no relapse", state, kind=change.verdict, output=text)
    return with_blocks(test_case, text, list(relapses([change])))


def data(change: DefectChange) -> dict[str, object]:
    """Return a defect's entry in summary.json."""
    sides = {"base": change.base._asdict(), "new": change.new._asdict()}
    return {"id": change.defect.id, "verdict": change.verdict, "listed": change.listed, **sides}


def _line(change: DefectChange) -> str:
    return f"{change.defect.id}: {change.verdict} ({_counts(change)})."


def _counts(change: DefectChange) -> str:
    return f"{change.base.text('base')}, and {change.new.text('new')}"
