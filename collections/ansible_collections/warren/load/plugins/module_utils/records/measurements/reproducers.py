# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the phases that only the reproducers of known defects use."""

from __future__ import annotations

import typing as t

from ..figures import CallCount, Count, Seconds
from ..record import ABSENT, Record
from ..shapes import Doc


class BareNodesResult(Record):
    """How a manager took the registrations of nodes without resources."""

    manager: str = ABSENT
    sent: CallCount = ABSENT
    accepted: CallCount = ABSENT
    unanswered: t.Annotated[str, Doc("The RPC at which the manager stopped answering.")] = ABSENT
    role: t.Annotated[str, Doc("That of the last node that was sent.")] = ABSENT
    finished: bool = ABSENT


class ReconnectsResult(Record):
    """How often a worker tried to connect to a manager that refused it."""

    worker: str = ABSENT
    attempts: Count = ABSENT
    longest_wait: t.Annotated[Seconds, Doc("The longest time that certainly had no attempt.")] = ABSENT
    duration: Seconds = ABSENT
