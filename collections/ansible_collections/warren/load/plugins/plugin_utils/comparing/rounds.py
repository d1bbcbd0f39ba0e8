# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Pair up side-by-side runs, and check the pairs for stalls and interference. PRIVATE to the collection."""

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

# A call is a stall if it takes at least MIN_STALL_MS and at least STALL_FACTOR times the other side's slowest call.
STALL_FACTOR, MIN_STALL_MS = 5, 100.0
LONG_STALL_MS = 500.0  # minimum duration in ms at which even a single stall is reported
# The maximum percentage of calls that may overlap with the other side's calls. More would distort the median.
MAX_OVERLAP_PERCENT = 100 / 3


class Round(t.NamedTuple):
    base: Results
    new: Results


def pair_rounds(base: RunSet, new: RunSet) -> list[Round]:
    """Pair the base and new runs by round, omitting the rounds in which either run did not finish.

    Return [] if the two sets were not run side by side with each other.
    """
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


def stall_failures(rounds: Sequence[Round]) -> Iterator[str]:
    """Yield a failure message if the new program stalled in several rounds, and more often than the base."""
    if len(stalls := _extra_stalls(rounds)) > 1:
        yield _stall_text(stalls, rounds)


def round_warnings(rounds: Sequence[Round]) -> Iterator[str]:
    """Yield warnings if the new program had a single long stall, or if the two sides may have slowed each other."""
    if len(stalls := _extra_stalls(rounds)) == 1 and stalls[0] >= LONG_STALL_MS:
        yield _stall_text(stalls, rounds)
    overlaps = [max(value_at(side, "measurements.latency.turns.overlap") or 0 for side in one) for one in rounds]
    if overlaps and (usual := statistics.median(overlaps)) > MAX_OVERLAP_PERCENT:
        yield (
            f"The sides may have slowed each other, because {number(round(usual))} % of one side's calls outlasted "
            "their turn: lower warren_load_latency_rate."
        )


def _extra_stalls(rounds: Sequence[Round]) -> list[float]:
    """Return the durations in ms of the new program's stalls, or [] unless it stalled more often than the base."""
    before = [pause for base, new in rounds if (pause := _stall_ms(base, new))]
    after = [pause for base, new in rounds if (pause := _stall_ms(new, base))]
    return after if len(after) > len(before) else []


def _stall_ms(suspect: Results, other_side: Results) -> float:
    """Return the duration in ms of a stall in the run ``suspect``, or 0 if there was none.

    A delay that also affected the other side's run, ``other_side``, is attributed to the machine and does not count.
    """
    pause = value_at(suspect, "measurements.latency.server_time.max") or 0.0
    other = value_at(other_side, "measurements.latency.response_time.max")
    return pause if other is not None and pause >= max(MIN_STALL_MS, STALL_FACTOR * other) else 0.0


def _stall_text(stalls: Sequence[float], rounds: Sequence[Round]) -> str:
    return (
        f"The new program stalled for up to {quantity(max(stalls), 'ms')} in {len(stalls)} of "
        f"{many(len(rounds), 'round')}, while the base kept answering."
    )
