# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run saw of the known defects."""

from __future__ import annotations

import typing as t

from ..figures import Whole
from ..record import ABSENT, Record

DefectState = t.Literal["seen", "absent", "not tested"]


class DefectRow(Record):
    """What the run saw of a known defect. It showed in ``count`` of its chances (``of``)."""

    state: DefectState
    count: Whole = ABSENT
    of: Whole = ABSENT
    doubtful: bool = ABSENT  # its symptom showed, but a crash or failed heartbeats may explain that
    note: str
    example: str = ABSENT  # one of the cases that were counted
