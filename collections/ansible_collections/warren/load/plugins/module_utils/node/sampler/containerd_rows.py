# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Summarises the samples of an embedded containerd. It is part of its node, and may go down with it."""

from __future__ import annotations

from collections.abc import Iterator

from ...records.measurements.processes import ProcessRow
from .row_figures import megabytes
from .series_files import ProcessSeries

SLACK = 2.0  # seconds by which the end of a node and that of its containerd may seem to differ, besides one interval


def complete(row: ProcessRow, samples: ProcessSeries, node_samples: ProcessSeries, interval: float) -> None:
    """Add the sum with the node's memory to a containerd's row, and leave only the exits that were its own."""
    node_rss = dict(zip(node_samples.times, node_samples.rss))
    if sums := [rss + node_rss[now] for now, rss in zip(samples.times, samples.rss) if now in node_rss]:
        row.node_rss_peak = megabytes(max(sums), len(sums))
    own_exits = [at for at, with_node in _exits(samples, node_samples, interval) if not with_node]
    row.ended = samples.absent and samples.times[-1] in own_exits
    row.restarts = len(own_exits) - row.ended


def ended_with_node(samples: ProcessSeries, node_samples: ProcessSeries, interval: float, at: float) -> bool:
    """Return whether a containerd that fell silent at the Unix time ``at`` did so because its node had ended."""
    exits = _exits(samples, node_samples, interval)
    return any(with_node and abs(at - last_seen) <= interval + SLACK for last_seen, with_node in exits)


def _exits(samples: ProcessSeries, node_samples: ProcessSeries, interval: float) -> Iterator[tuple[float, bool]]:
    """Yield the last sample's time of each containerd that ended, and whether the node that started it had ended."""
    node_lives = _ended_lives(node_samples)
    for first, last in _ended_lives(samples):
        yield last, any(first <= node_last <= last + interval + SLACK for _first, node_last in node_lives)


def _ended_lives(samples: ProcessSeries) -> list[tuple[float, float]]:
    """Return the times of the first and last sample of each process in a series that has ended."""
    lives: dict[tuple[int, str], tuple[float, float]] = {}
    for now, process in zip(samples.times, samples.identities):
        lives[process] = lives.get(process, (now, now))[0], now
    return list(lives.values())[: None if samples.absent else -1]
