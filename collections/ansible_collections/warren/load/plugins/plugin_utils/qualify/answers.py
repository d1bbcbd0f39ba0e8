# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the parts of qualify.yml say about each known defect."""

from __future__ import annotations

import dataclasses
from collections.abc import Iterator, Sequence

from ...module_utils.api.known_defects import ABSENT, DEFECTS, MANUAL, NOT_TESTED, SEEN, Defect, worst_first
from ...module_utils.records.measurements.defects import DefectState
from ...module_utils.text.units import all_of
from .part_results import PartResult
from .parts import HYBRID, Qualification
from .rows import check_of_defect
from .scores import measurements_by_part


@dataclasses.dataclass(frozen=True)
class Answer:
    defect: Defect
    state: DefectState
    note: str
    """The evidence, or why there is none."""
    listed: bool
    """Whether warren_load_fixed lists the defect."""
    part: PartResult | None = None
    """The part that gave the answer, or that should have."""
    count: int | None = None
    of: int | None = None
    example: str = ""
    owed: bool = False
    """Whether it was not tested, although the plan said that it would be."""

    @property
    def is_relapse(self) -> bool:
        return self.listed and self.state == SEEN

    @property
    def is_untested(self) -> bool:
        return self.listed and self.state == NOT_TESTED


def answers(plan: Qualification, parts: Sequence[PartResult]) -> list[Answer]:
    """Return an answer for each defect that was asked about, and for each other one that a part saw or ruled out."""
    return [answer for defect in DEFECTS.values() if (answer := _answer(defect, plan, parts))]


def ranked(found: Sequence[Answer]) -> list[Answer]:
    """Return the answers, those about the worst defects first."""
    by_id = {answer.defect.id: answer for answer in found}
    return [by_id[defect.id] for defect in worst_first(by_id)]


def in_table(plan: Qualification, answer: Answer) -> bool:
    """Return whether an answer gets a row. The others are only named, so that they do not bury what was asked."""
    if answer.is_relapse or answer.defect.id in plan.only or plan.deciders(answer.defect.id):
        return True
    if answer.state == SEEN:
        return not plan.only_reproduces
    return answer.is_untested and not plan.only


def offers(plan: Qualification, found: Sequence[Answer]) -> Iterator[tuple[str, str]]:
    """Yield ``(sentence, option to copy or "")`` for what follows the table."""

    def option(ids: Sequence[str]) -> str:
        return f"-e warren_load_fixed={','.join([*plan.fixed, *ids])}"

    seen = [answer for answer in ranked(found) if answer.state == SEEN and not answer.listed]
    if others := [answer.defect.heading for answer in seen if not in_table(plan, answer)]:
        yield f"Also seen: {'; '.join(others)}.", ""
    asked = [answer.defect for answer in seen if answer.defect.id in plan.only]
    if seen:
        yield f"Known defects are explained in {asked[0].reference if len(asked) == 1 else MANUAL}.", ""
    if ids := [defect.id for defect in asked]:
        yield f"Once you have repaired {all_of(ids)}, make a relapse fail with", option(ids)
    if ids := [answer.defect.id for answer in found if answer.state == ABSENT and not answer.listed]:
        yield (
            f"Known defects absent: {', '.join(ids)}. To fail a run in which {'one' if ids[1:] else 'it'} returns, add",
            option(ids),
        )


def _answer(defect: Defect, plan: Qualification, parts: Sequence[PartResult]) -> Answer | None:
    listed, deciders = defect.id in plan.fixed, plan.deciders(defect.id)
    found = sorted(_of_parts(defect, parts, listed=listed), key=lambda answer: _name(answer) not in deciders)
    if seen := next((answer for answer in found if answer.state == SEEN), None):
        return seen
    if not (listed or defect.id in deciders):
        return next((answer for answer in found if answer.state == ABSENT), None)
    if not deciders:
        return Answer(defect, NOT_TESTED, plan.why_untested(defect.id), listed)
    # What another part found absent does not count, because a half-done fix might have passed there.
    decisive = [answer for answer in found if _name(answer) in deciders]
    if absent := next((answer for answer in decisive if answer.state == ABSENT), None):
        return absent
    if decisive:
        return dataclasses.replace(decisive[0], owed=True)
    part = next((part for part in parts if part.name in deciders), None)
    note = f"the part {part.name} was aborted" if part else f"the part {deciders[0]} did not run"
    return Answer(defect, NOT_TESTED, note, listed, part, owed=True)


def _of_parts(defect: Defect, parts: Sequence[PartResult], *, listed: bool) -> Iterator[Answer]:
    """Yield each part's own answer. The hybrid node feeds only its own row, unless the defect is listed as fixed."""
    doubt = check_of_defect(defect.id).doubt(measurements_by_part(parts))
    for part in parts:
        row = part.measurements.defects.get(defect.id)
        if row is None or (part.name == HYBRID and not listed):
            continue
        if row.state == ABSENT and doubt and part.name != defect.id:
            yield Answer(defect, NOT_TESTED, doubt, listed, part)
        else:
            yield Answer(defect, row.state, row.note, listed, part, row.count, row.of, row.example or "")


def _name(answer: Answer) -> str:
    return answer.part.name if answer.part else ""
