# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the figures of the sampler's rows, which have no interval."""

from __future__ import annotations

from ...records.figures import Figure
from ...records.record import NULL

MEGABYTE = 1 << 20  # binary megabyte (MiB), to match the script in Warren's load testing guide


def megabytes(size: float, count: int) -> Figure:
    return measurement(size / MEGABYTE, "MB", count, 2)


def measurement(value: float | None, unit: str, count: int | None, digits: int) -> Figure:
    """Return what a record's field stores for a value: a Figure, or NULL if it was not measured."""
    return NULL if value is None else Figure(value=round(value, digits), unit=unit, low=None, high=None, n=count)
