# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Percentiles of the generators' own sample files, computed without the collection's code."""

from __future__ import annotations

import csv
import gzip
import math
import typing as t
from pathlib import Path

PERCENTILES = {"p50": 0.5, "p95": 0.95, "p99": 0.99, "max": 1.0}
ROUNDING = 0.002  # ms: a sample's two times are written in whole microseconds


def rows_of(path: Path) -> list[dict[str, str]]:
    with gzip.open(path, "rt", newline="") as stream:
        return list(csv.DictReader(stream))


def own_samples(run: Path, step: str = "latency") -> list[list[dict[str, str]]]:
    """The calls of each generator, as that generator wrote them."""
    return [rows_of(path) for path in sorted(run.glob(f"samples/{step}-generator-*.csv.gz"))]


def percentiles(rows: t.Iterable[dict[str, str]]) -> dict[str, float]:
    """Of the response times in ms, by nearest rank."""
    times = sorted(1e3 * (float(row["done_s"]) - float(row["intended_s"])) for row in rows)
    return {name: times[math.ceil(round(share * len(times), 6)) - 1] for name, share in PERCENTILES.items()}
