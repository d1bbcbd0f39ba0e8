# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A history in a few lines of the terminal. PRIVATE to the collection."""

from __future__ import annotations

import itertools
import typing as t

from ansible_collections.warren.load.plugins.module_utils.units import many, some
from ansible_collections.warren.load.plugins.plugin_utils._common.columns import Line, clip, wrapped

from . import wording
from .groups import Group, ranked

if t.TYPE_CHECKING:
    from collections.abc import Sequence

    from .folder import Runs

MOST = 5  # groups, runs with changes in each, and skipped files; the page has all


def summary(runs: Runs, groups: Sequence[Group], page: str) -> list[Line]:
    """The lines, which end with the path of the ``page`` unless that is empty. Groups with changes come first."""
    lines = wrapped(wording.overview(runs, groups), "History: ", "")
    for group in ranked(groups)[:MOST]:
        lines += [[], *wrapped(f"{wording.title(group)} (group {group.id})", "", "  ")]
        if differences := wording.differences(group, groups):
            lines += wrapped(some([clip(text, 60) for text in differences], 2, "; "), "  With ", "    ")
        lines += _changes(group) or wrapped(wording.outcome(group), "  ")
    lines.append([])
    if groups[MOST:]:
        lines += wrapped(f"Not shown: {many(len(groups) - MOST, 'more group')}.", "")
    if runs.unfinished:
        lines += wrapped(f"{wording.left_out(runs)}.", "Left out: ")
    for sentence in runs.skipped[:MOST]:
        lines += wrapped(sentence, "Skipped: ", "  ", "warning")
    if runs.skipped[MOST:]:
        lines += wrapped(f"{many(len(runs.skipped) - MOST, 'more file')}.", "Skipped: ", "  ", "warning")
    return [*lines, [(f"Charts: {page}", "")]] if page else lines


def _changes(group: Group) -> list[Line]:
    lines: list[Line] = []
    places = [list(same) for _key, same in itertools.groupby(group.changes, lambda one: (one.run.id, one.previous.id))]
    for changes in places[:MOST]:
        lines += wrapped(f"From run {changes[0].run.id} on", "  ")
        lines += wrapped(wording.programs(changes[0]), "    Program: ", "      ")
        for change in changes:
            leeway = wording.leeway(change)
            text = f"{change.measure.label}: {wording.levels(change)}, {wording.size(change)}"
            lines += wrapped(f"{text} (or {leeway})" if leeway else text, "    ", "      ", change.style)
    if earlier := sum(map(len, places[MOST:])):
        lines += wrapped(f"And {many(earlier, 'earlier change point')}.", "  ")
    return lines
