# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a family can declare about one of its objectives."""

from __future__ import annotations

import typing as t
from collections.abc import Callable

from ....module_utils.records.measurements.tree import Measurements
from ...results.model import Terms
from .examples import Example, Missed
from .planned import PlannedCase


class Check(t.NamedTuple):
    owed: Callable[[PlannedCase], Terms | bool] = lambda _plan: True
    """Returns False if the plan excuses the objective, True if it is owed, or the terms on which it is owed."""
    example: Callable[[Missed], Example | None] = lambda _miss: None
    waived: Callable[[Measurements], bool] | None = None
    """Returns whether the measurements of the objective's step show that there was nothing to judge."""
