# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The crashes in sets of runs, with their stacks. One crash of the new program at start-up fails a comparison."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.units import many
from ansible_collections.warren.load.plugins.plugin_utils._common.blocks import Note, Section
from ansible_collections.warren.load.plugins.plugin_utils.results import start_crashes
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import rows_at, texts_at, tree_at

if t.TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from .sets import RunSet


class Stack(t.TypedDict):
    side: str
    title: str
    lines: list[str]


def start_failures(new: RunSet) -> list[str]:
    """Return a message if the new program crashed at start-up, other than by the known panic or a full disk."""
    runs = (start_crashes.recorded(one["measurements"]) for one in new.broken if not tree_at(one, "audit.test_bed"))
    found = [one for crashes in runs for one in crashes[:1] if not one["known"]]
    if not found:
        return []
    where = "".join(f", {frame}" for frame in start_crashes.frames(found[0]["stack"])[:1])
    return [f"{found[0]['node']} crashed at start-up in {len(found)} of {many(new.attempts, 'new run')}{where}."]


def stacks(sides: Iterable[tuple[str, RunSet]]) -> list[Stack]:
    """Return each side's different crashes, at start-up or later."""
    found: dict[tuple[str, ...], Stack] = {}
    for side, runs in sides:
        for stack, title, lines in _crashes(runs):
            found.setdefault((side, *(stack[1:] or [title])), Stack(side=side, title=title, lines=lines))
    return list(found.values())


def sections(found: Iterable[Stack]) -> Iterator[Section]:
    for number, one in enumerate(found, 1):
        yield Section(
            f"crash-{number}",
            _heading(one),
            paragraphs=[Note(one["title"], "fail")],
            items=list(map(Note, one["lines"])),
        )


def text(found: Iterable[Stack]) -> str:
    return "\n\n".join("\n  ".join([f"{_heading(one)}:", one["title"], *one["lines"]]) for one in found)


def _heading(stack: Stack) -> str:
    return f"Crash of the {stack['side']} program" if stack["side"] in ("base", "new") else "Crash"


def _crashes(runs: RunSet) -> Iterator[tuple[list[str], str, list[str]]]:
    for measurements in (one["measurements"] for one in (*runs.broken, *runs.documents)):
        for crash in start_crashes.recorded(measurements):
            yield crash["stack"], start_crashes.title(crash), start_crashes.evidence(crash)
        for row in (*rows_at(measurements, "resources.managers"), *rows_at(measurements, "resources.workers")):
            if stack := texts_at(row, "log.crash"):
                yield stack, f"{row['name']} crashed: {stack[0]}", start_crashes.frames(stack)
