# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a report on several runs says, whatever its format. PRIVATE to the collection."""

from __future__ import annotations

import collections
import dataclasses
import typing as t

from ansible_collections.warren.load.plugins.module_utils.units import many, some
from ansible_collections.warren.load.plugins.plugin_utils.report.wording import MARK_SENTENCES, program_text

from .conditions import differences
from .gate import failed_objectives

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from ansible_collections.warren.load.plugins.plugin_utils.report.junit import Case

    from .sets import Document, RunSet


class Line(t.NamedTuple):
    """A row of the table. ``style`` is a verdict of an objective; ``values`` has those of the runs, by side."""

    cells: tuple[str, ...]
    style: str
    values: Mapping[str, Sequence[float]]


@dataclasses.dataclass
class Sheet:
    """``data`` is the same for programs. ``pages`` are further files, such as flame graphs, by name."""

    title: str
    verdict: str
    green: bool
    sentence: str
    facts: list[tuple[str, str]]
    heads: tuple[str, ...]
    lines: list[Line]
    method: str
    notes: list[str]
    cases: list[Case]
    data: dict[str, t.Any]
    runs: dict[str, RunSet]
    functions: list[str] = dataclasses.field(default_factory=list)
    pages: dict[str, str] = dataclasses.field(default_factory=dict)

    @property
    def style(self) -> str:
        if not self.green:
            return "fail"
        return "inconclusive" if self.verdict in ("slower", "not enough runs", "inconclusive") else "pass"


def programs(runs: RunSet) -> list[str]:
    """Each program that the runs tested."""
    return list(dict.fromkeys(program_text(document["environment"]) for document in runs.documents))


def described(runs: RunSet) -> str:
    """``warren v1.6.0, sha256 9f86d081884c; 10 runs: 9 pass, 1 error``."""
    counts = collections.Counter(str(document["judgement"]["verdict"]) for document in runs.documents)
    counts.update(["error"] * len(runs.errors))
    verdicts = ", ".join(f"{count} {verdict}" for verdict, count in counts.most_common())
    return "; ".join([*programs(runs), many(runs.attempts, "run") + (f": {verdicts}" if verdicts else "")])


def load_fact(documents: Sequence[Document]) -> Iterator[tuple[str, str]]:
    """What the runs did."""
    for run in (document["run"] for document in documents[:1]):
        size = f"{run.get('services')} services of {run.get('replicas')} replicas"
        yield "Load", f"scenario {run.get('scenario')}, {size}"


def unlike(documents: Sequence[Document]) -> list[str]:
    """Every condition in which a run differs from the first."""
    return list(dict.fromkeys(text for other in documents[1:] for text in differences(documents[0], other)))


def remarks(sides: Mapping[str, RunSet]) -> Iterator[str]:
    """Runs that were left out, objectives that failed or got no value, and what was simulated."""
    for side, runs in sides.items():
        kind = f"{side} run".strip()
        if runs.errors:
            reasons = some([error.rstrip(".") for error in runs.errors], 2, "; ")
            yield f"Skipped {many(len(runs.errors), kind)} that ended with an error: {reasons}."
        if failed := [f"{label} ({count})" for (label, _exact), count in failed_objectives(runs).most_common()]:
            yield f"Objectives that failed in {kind}s, and how often: {some(failed)}."
        entries = (entry for one in runs.documents for entry in one["judgement"]["objectives"])
        if missing := {str(one["label"]) for one in entries if one.get("required") and one["verdict"] == "not judged"}:
            yield f"Required objectives that were not judged in some {kind}s: {some(sorted(missing))}."
    marks = {mark for runs in sides.values() for one in runs.documents for mark in one["run"].get("marks") or ()}
    yield from (text for mark, text in MARK_SENTENCES.items() if mark in marks)
