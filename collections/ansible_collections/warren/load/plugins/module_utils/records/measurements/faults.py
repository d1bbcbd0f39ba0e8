# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the phases around a fault, and what is derived from them."""

from __future__ import annotations

from ..record import Record


class ProbeResult(Record):
    pass


class RecoveryResult(Record):
    pass


class AuditWritesResult(Record):
    pass


class InjectedFaults(Record):
    pass


class Failover(Record):
    pass


class Loss(Record):
    pass
