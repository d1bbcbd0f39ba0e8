# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the checks of what Warren should have done."""

from __future__ import annotations

from ..record import Record


class Replies(Record):
    pass


class Invariants(Record):
    pass


class Agreement(Record):
    pass


class SideEffects(Record):
    pass


class Failing(Record):
    pass


class DefectSigns(Record):
    pass


class LostWorkers(Record):
    pass
