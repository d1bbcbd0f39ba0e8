# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Pair the runs that were made side by side, and check what only a pair can show. PRIVATE to the collection."""

from __future__ import annotations

import statistics
import typing as t

from ansible_collections.warren.load.plugins.module_utils.units import many, number, quantity
from ansible_collections.warren.load.plugins.plugin_utils.results.measurement import text_at, value_at
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Results

from .measures import readings

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from ansible_collections.warren.load.plugins.plugin_utils.results.measures import Measure

    from .sets import RunSet

# A side has stalled if its slowest call took this many times as long as the other side's, and at least STALL ms.
STALL_FACTOR, STALL = 5, 100.0
LONG_STALL = 500.0  # ms; a single stall counts only if it is this long
MOST_OVERLAP = 100 / 3  # percent of calls; the median shows a program's own speed only if most calls run alone


class Round(t.NamedTuple):
    base: Results
    new: Results


def rounds_of(base: RunSet, new: RunSet) -> list[Round]:
    """Return the rounds in which both runs finished, or [] unless the sets are the two sides of the same rounds."""
    before, after = (
        {text_at(one, "measurements.latency.turns.round"): one for one in runs.documents} for runs in (base, new)
    )
    found = [Round(one, after[name]) for name, one in before.items() if name and name in after]
    unmatched = len(base.documents) - len(found) > len(new.errors) or len(new.documents) - len(found) > len(base.errors)
    return [] if unmatched else found


def paired_values(rounds: Sequence[Round]) -> dict[Measure, tuple[list[float], list[float]]]:
    """Return each measure's base and new values, from the rounds in which both sides have it."""
    found: dict[Measure, tuple[list[float], list[float]]] = {}
    for before, after in (map(readings, one) for one in rounds):
        for measure in (one for one in before if one in after):
            base, new = found.setdefault(measure, ([], []))
            base.append(before[measure])
            new.append(after[measure])
    return found


def failures(rounds: Sequence[Round]) -> Iterator[str]:
    """Yield a sentence if the new program stalls again and again."""
    if len(stalls := _extra_stalls(rounds)) > 1:
        yield _stall_text(stalls, rounds)


def doubts(rounds: Sequence[Round]) -> Iterator[str]:
    """Yield a sentence for one long stall of the new program, and one if the two sides may have slowed each other."""
    if len(stalls := _extra_stalls(rounds)) == 1 and stalls[0] >= LONG_STALL:
        yield _stall_text(stalls, rounds)
    overlaps = [max(value_at(side, "measurements.latency.turns.overlap") or 0 for side in one) for one in rounds]
    if overlaps and (usual := statistics.median(overlaps)) > MOST_OVERLAP:
        yield (
            f"The sides may have slowed each other, because {number(round(usual))} % of one side's calls outlasted "
            "their turn: lower warren_load_latency_rate."
        )


def _extra_stalls(rounds: Sequence[Round]) -> list[float]:
    """Return the new program's stalls in ms, if it stalled in more rounds than the base did."""
    before = [pause for base, new in rounds if (pause := _stall(base, new))]
    after = [pause for base, new in rounds if (pause := _stall(new, base))]
    return after if len(after) > len(before) else []


def _stall(suspect: Results, witness: Results) -> float:
    """Return the ms for which one side stalled in a round, or 0. A stall of the machine would delay both sides."""
    pause = value_at(suspect, "measurements.latency.server_time.max") or 0.0
    other = value_at(witness, "measurements.latency.response_time.max")
    return pause if other is not None and pause >= max(STALL, STALL_FACTOR * other) else 0.0


def _stall_text(stalls: Sequence[float], rounds: Sequence[Round]) -> str:
    return (
        f"The new program stalled for up to {quantity(max(stalls), 'ms')} in {len(stalls)} of "
        f"{many(len(rounds), 'round')}, while the base kept answering."
    )
