# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the phases that time API calls."""

from __future__ import annotations

from ..record import Record


class LatencyResult(Record):
    pass


class ThroughputResult(Record):
    pass


class RpcTotals(Record):
    pass
