# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the report on two sets of runs says about known defects. PRIVATE to the collection."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.units import all_of
from ansible_collections.warren.load.plugins.plugin_utils._common.blocks import Note, Section
from ansible_collections.warren.load.plugins.plugin_utils.report.model import Case

from .defects import NOT_FIXED, RELAPSED, REPAIRED, UNDECIDED, DefectChange

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

JUNIT_CLASS = "warren.load.defects"
_PREDICATES = {RELAPSED: "is back", NOT_FIXED: "is listed as fixed, but was seen"}


def failure_text(change: DefectChange) -> str:
    """Return a clause on a defect that fails the comparison, without its article."""
    predicate = _PREDICATES.get(change.verdict, f"is {change.verdict}")
    return f"defect {change.defect.id} {predicate}: {change.defect.symptom}"


def most_telling(changes: Iterable[DefectChange]) -> list[DefectChange]:
    """Return one change for each defect, given those of the small rounds and then those of each large size.

    A repair counts only if the new program showed the defect at no size.
    """
    by_defect: dict[str, list[DefectChange]] = {}
    for one in changes:
        by_defect.setdefault(one.defect.id, []).append(one)
    return [
        max(own, key=lambda one: (one.fails, bool(one.new.seen), one.differs, one.verdict != UNDECIDED))
        for own in by_defect.values()
    ]


def repairs_sentence(changes: Sequence[DefectChange]) -> str:
    repaired = [one.defect.id for one in changes if one.verdict == REPAIRED]
    return f"Repaired: {all_of(repaired)}." if repaired else ""


def sections(changes: Sequence[DefectChange]) -> list[Section]:
    """Return the section on known defects, if there is anything to say."""
    shared = [one for one in changes if one.base.seen and one.new.seen and not one.differs]
    items = [Note(_line(one), "fail" if one.fails else "pass") for one in changes if one.differs]
    items += [Note(_line(one)) for one in changes if one.verdict == UNDECIDED and one.new.seen and one not in shared]
    unseen = [one for one in changes if one.listed and not one.differs]
    for title, group in (
        ("Seen in both programs", shared),
        ("Listed as fixed, and absent", [one for one in unseen if one.new.absent]),
        ("Listed as fixed, but not tested", [one for one in unseen if not one.new.absent]),
    ):
        items += [Note(f"{title}: {all_of([one.defect.id for one in group])}.")] if group else []
    if any(one.verdict == REPAIRED and not one.listed for one in changes):
        ids = ",".join(one.defect.id for one in changes if one.listed or one.verdict == REPAIRED)
        items.append(Note(f"To fail any run that shows a relapse, set warren_load_fixed={ids}"))
    return [Section("defects", "Known defects", items=items)] if items else []


def case(change: DefectChange) -> Case:
    decided = change.new.absent or change.differs if change.listed else change.verdict != UNDECIDED
    state, text = "failure" if change.fails else "passed" if decided else "skipped", _line(change)
    return Case(JUNIT_CLASS, f"{change.defect.id}: no relapse", state, kind=change.verdict, message=text, output=text)


def data(change: DefectChange) -> dict[str, object]:
    sides = {"base": change.base._asdict(), "new": change.new._asdict()}
    return {"id": change.defect.id, "verdict": change.verdict, "listed": change.listed, **sides}


def _line(change: DefectChange) -> str:
    return f"{change.defect.id}: {change.verdict} (base: {change.base}; new: {change.new})."
