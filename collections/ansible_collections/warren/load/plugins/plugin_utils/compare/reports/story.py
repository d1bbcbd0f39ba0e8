# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Choose what the summary of a comparison says: what changed, and what was ruled out."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence

from ....module_utils.text.units import all_of, pluralize, truncate_list
from ...display.blocks import Note, Section
from ...report.wording import sentence
from .. import crashes
from ..changes import FASTER, SLOWER, UNKNOWN
from ..defects import DefectChange
from ..gate import BROKEN, ERROR, Gate, totals
from ..outcomes import failed_objectives, invalid_sides, missing_measures
from ..profiles.profile_gains import Gains
from ..sets import RunSet
from ..sizes import SizeOutcome
from . import change_text, defect_report, failed_runs, size_report
from .cause_blocks import Block, at_size, merged, named
from .set_report import SummaryStory


def tell(
    gate: Gate,
    sides: Mapping[str, RunSet],
    sizes: Sequence[SizeOutcome],
    profiles: Gains | None,
    defects: Sequence[DefectChange],
    *,
    error: str,
    series: str,
) -> SummaryStory:
    """Return the summary of a comparison.

    ``profiles`` is None if the runs took none. ``error`` says why the comparison is incomplete.
    """
    base, new = sides["base"], sides["new"]
    aborts, tolerated = failed_runs.endings(new, "new"), failed_runs.endings(base, "base")
    if gate.verdict == ERROR:
        aborts, tolerated = aborts + tolerated, []
    elif not (crashes.crashed_at_start(new) or any(excess.kind == "error" for excess in gate.excesses)):
        counted_ids = {excess.objective.id for excess in gate.excesses if excess.objective}
        tolerated += [block for block in aborts if counted_ids.isdisjoint(block.objectives)]
        aborts = [block for block in aborts if block not in tolerated]
    problems = [*aborts, *defect_report.relapses(gate.defects), *failed_runs.misses(new, gate.excesses, aborts, "new")]
    large_problems = [block for size in sizes for block in size_report.problems(size)]
    tolerated = merged([*tolerated, *(block for size in sizes for block in size_report.tolerated(size))])
    if gate.verdict == ERROR:
        problems = merged(problems + large_problems)
        return SummaryStory(f"{named(problems[:1])} {error}".strip(), problems, tolerated=tolerated)

    functions = profiles.gains if profiles else []
    problems += change_text.moved(gate.changes, SLOWER, functions, unexplained=_unexplained(profiles))
    problems += large_problems
    if not aborts:
        problems += failed_runs.missing_values(missing_measures(base, new, gate.changes))
    if invalid := invalid_sides(base, new):
        title = f"Most {all_of(invalid)} runs were invalid, so their values are unreliable."
        problems.append(Block("invalid", title, advice="Remove the cause that their reports name, and repeat them."))
    if (gate.undecided and gate.verdict != BROKEN) or (gate.verdict == UNKNOWN and not large_problems):
        problems.append(change_text.undecided(gate.undecided, series))
    problems = sorted(merged(problems), key=lambda block: block.verdict != "fail")

    small_label = f"{base.documents[0]['run'].get('services')} services" if sizes and base.documents else ""
    # The last size is the heaviest, so its gain comes first.
    gains = [block for size in reversed(sizes) for block in size_report.gains(size)]
    gains = merged(gains + change_text.moved(gate.changes, FASTER, profiles.savings if profiles else [], small_label))
    repairs = defect_report.repairs(defects)
    all_changes = [*gate.changes, *(change for size in sizes for change in size.changes)]
    reasons = [named(problems)] if problems else []
    if gains and gate.verdict in (FASTER, SLOWER, UNKNOWN):
        reasons.append(f"Better: {named(gains[:1])}" if problems else named(gains[:1]))
    accepted = [change for change in totals(all_changes) if change.accepted]
    if accepted and gate.green:
        labels = all_of(list(dict.fromkeys(change.measure.label for change in accepted)))
        reasons.append(f"The threshold accepts a loss in {labels}.")
    reason = " ".join(reasons) or "Nothing got clearly worse or better."
    reported_ids = {name for block in (*problems, *tolerated) for name in block.objectives}
    caveats = [text for size in sizes for text in size_report.doubts(size)]
    if failed := [objective.label for objective in failed_objectives(new) if objective.id not in reported_ids]:
        caveats.append(
            f"These checks failed in new runs, but not clearly more often than in the base: {truncate_list(failed)}."
        )
    return SummaryStory(
        " ".join([reason, *(block.title for block in repairs)]),
        problems,
        [*gains, *repairs],
        list(_unchanged(gate, sizes, small_label, defects)),
        tolerated,
        caveats,
    )


def _unexplained(profiles: Gains | None) -> change_text.Unexplained:
    if profiles is None:
        return change_text.NO_PROFILES
    if profiles.pages:
        return change_text.NO_CAUSE
    return change_text.Unexplained(" ".join(["The profiles could not be compared.", *profiles.notes[:1]]))


def _unchanged(
    gate: Gate, sizes: Sequence[SizeOutcome], small_label: str, defects: Sequence[DefectChange]
) -> Iterator[Section]:
    changes_by_size = {small_label: [change for change in gate.changes if change not in gate.undecided]}
    changes_by_size |= {size.rounds.label: list(size.changes) for size in sizes}
    # The few rounds of a large size leave wide bounds, of which only the main ones are worth reading.
    bounds = {
        size: change_text.ruled_out([change for change in changes if change.measure.primary or size == small_label])
        for size, changes in changes_by_size.items()
    }
    if any(bounds.values()):
        items = [Note(sentence(at_size(size, text), capital=True)) for size, text in bounds.items() if text]
        noisy_count = sum(map(change_text.too_noisy, changes_by_size.values()))
        footnote = f"{pluralize(noisy_count, 'more measurement')} varied too much to tell." if noisy_count else ""
        yield Section("ruled-out", "Larger losses are ruled out", items=items, footnote=footnote)
    if remarks := defect_report.remarks(defects):
        yield Section("defects", "Known defects", items=remarks)
