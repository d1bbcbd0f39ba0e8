# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The report's section on Warren's known defects."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.api.known_defects import ABSENT, MANUAL, NOT_TESTED, SEEN, TITLES, worst_first
from ..measure.entries import Entry, fact
from ..results.model import Results


def _by_state(document: Results) -> tuple[list[str], list[str], list[str]]:
    """Return the defects that were seen, those that were absent, and the listed ones that were not tested."""
    rows = document["measurements"].defects
    seen, absent, untested = (
        [name for name in TITLES if name in rows and rows[name].state == state] for state in (SEEN, ABSENT, NOT_TESTED)
    )
    return seen, absent, [name for name in untested if name in document["run"].get("fixed", [])]


def sentences(document: Results) -> Iterator[tuple[str, str]]:
    """Yield (sentence, option to copy or "") for each line of the summary.

    A listed defect that was seen is left out, because it is a problem.
    """
    (seen, absent, untested), fixed = _by_state(document), document["run"].get("fixed", [])
    if unlisted_seen := [name for name in seen if name not in fixed]:
        label = "Known defects seen" if unlisted_seen == seen else "Other known defects seen"
        yield f"{label} ({MANUAL}):", ""
        yield from ((f"~ {defect.heading}", "") for defect in worst_first(unlisted_seen))
    if listed_absent := [name for name in absent if name in fixed]:
        yield f"Listed as fixed, and absent: {', '.join(listed_absent)}.", ""
    if untested:
        yield f"Listed as fixed, but not tested by this run: {', '.join(untested)}.", ""
    if unlisted_absent := [name for name in absent if name not in fixed]:
        option = f"-e warren_load_fixed={','.join([*fixed, *unlisted_absent])}"
        yield f"Known defects absent: {', '.join(unlisted_absent)}. To fail a run in which one returns, add", option


def with_example(note: str, example: str | None) -> str:
    return f"{note}; for example, {example}" if example else note


def section(document: Results) -> Iterator[Entry]:
    rows, fixed = document["measurements"].defects, document["run"].get("fixed", [])
    seen, absent, untested = _by_state(document)
    if not (seen or absent or untested):
        return
    yield "Known Defects"
    for label, names in (("Seen", seen), ("Absent", absent)):
        if names:
            yield fact(label, ", ".join(names))
            for name in names:
                evidence = with_example(rows[name].note, rows[name].example)
                yield fact(f"  {name}", f"{TITLES[name]}: {evidence}" if names is seen else evidence)
    if unlisted_absent := [name for name in absent if name not in fixed]:
        yield fact("To Fail on a Relapse", f"-e warren_load_fixed={','.join([*fixed, *unlisted_absent])}")
    if untested:
        yield fact("Listed, but Not Tested", ", ".join(untested))
