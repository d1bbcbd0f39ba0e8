# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What became of the containers."""

from __future__ import annotations

from ..record import Record


class Containers(Record):
    pass


class FailedStarts(Record):
    pass


class Retired(Record):
    pass


class KillContainersResult(Record):
    pass


class UnstartableResult(Record):
    pass
