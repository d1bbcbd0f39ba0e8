# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The crashes in sets of runs, with their stacks. One crash of the new program at start-up fails a comparison."""

from __future__ import annotations

import typing as t
from collections.abc import Iterable, Iterator

from ...module_utils.judge.cause_key import crash_site
from ..measure.processes import start_crashes
from ..results.model import Results
from .sets import RunSet


class CrashStack(t.TypedDict):
    side: str
    title: str
    lines: list[str]


class ComparedCrash(t.NamedTuple):
    what: str
    stack: list[str]
    """The panic's message, and then its frames."""
    title: str
    lines: list[str]

    @property
    def site(self) -> str:
        return crash_site(self.stack) or self.what


def crashed_at_start(runs: RunSet) -> bool:
    """Return whether the program crashed at start-up, other than by the known panic or a full disk."""
    per_run = (document["measurements"].start_crashes for document in runs.broken if not document["audit"].test_bed)
    return any(not crash.known for crashes in per_run for crash in crashes[:1])


def stacks(sides: Iterable[tuple[str, RunSet]]) -> list[CrashStack]:
    """Return each side's different crashes, at start-up or later."""
    distinct: dict[tuple[str, str], CrashStack] = {}
    for side, runs in sides:
        for document in (*runs.broken, *runs.documents):
            for crash in of_run(document):
                distinct.setdefault((side, crash.site), CrashStack(side=side, title=crash.title, lines=crash.lines))
    return list(distinct.values())


def of_run(document: Results) -> Iterator[ComparedCrash]:
    measurements = document["measurements"]
    for crash in measurements.start_crashes:
        summary = f"{crash.node} crashed at start-up" + (" (start-panic)" if crash.known else "")
        yield ComparedCrash(summary, list(crash.stack), start_crashes.title(crash), start_crashes.evidence(crash))
    for row in measurements.resources.nodes:
        if stack := list(row.log.crash):
            summary = f"{row.name} crashed"
            yield ComparedCrash(summary, stack, f"{summary}: {stack[0]}", start_crashes.frames(stack))
