# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the processes used and logged."""

from __future__ import annotations

from ..record import Record


class Resources(Record):
    pass


class Cost(Record):
    pass


class Leaks(Record):
    pass


class Kept(Record):
    pass


class HollowStats(Record):
    pass


class Published(Record):
    pass
