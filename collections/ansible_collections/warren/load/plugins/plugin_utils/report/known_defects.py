# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The report's section on Warren's known defects. PRIVATE to the collection."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import ABSENT, NOT_TESTED, SEEN
from ansible_collections.warren.load.plugins.plugin_utils.results.entries import Entry, fact
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import text_at, texts_at, tree_at

if t.TYPE_CHECKING:
    from collections.abc import Iterator

    from ansible_collections.warren.load.plugins.plugin_utils.results.model import Results

MAIN_FACTS = ("Seen", "Absent", "Keep Them Out", "Listed, but Not Tested")


def section(document: Results) -> Iterator[Entry]:
    rows, fixed = tree_at(document, "measurements.defects"), texts_at(document, "run.fixed")
    seen, absent, untested = (
        [name for name, row in rows.items() if text_at(row, "state") == state] for state in (SEEN, ABSENT, NOT_TESTED)
    )
    skipped = [name for name in untested if name in fixed]
    if not (seen or absent or skipped):
        return
    yield "Known Defects"
    for label, names in (("Seen", seen), ("Absent", absent)):
        if names:
            yield fact(label, ", ".join(names))
            yield from (fact(f"  {name}", text_at(rows[name], "note")) for name in names)
    if new := [name for name in absent if name not in fixed]:
        yield fact("Keep Them Out", f"-e warren_load_fixed={','.join([*fixed, *new])}")
    if skipped:
        yield fact("Listed, but Not Tested", ", ".join(skipped))
