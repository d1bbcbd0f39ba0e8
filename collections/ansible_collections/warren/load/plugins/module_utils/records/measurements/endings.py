# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How Warren's processes ended when a run stopped them."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence

from ..figures import Count, Real, Seconds
from ..record import ABSENT, Record
from ..shapes import Doc

PANICKED: t.Final = "panicked"
KILLED: t.Final = "killed"


class Ending(Record):
    """A node that did not stop cleanly."""

    node: str
    how: t.Literal["panicked", "killed"]
    stack: t.Annotated[Sequence[str], Doc("Go's message, then the frames. If it was killed, where it waited.")]
    last_lines: t.Annotated[Sequence[str], Doc("The end of what it logged after SIGTERM.")]
    seconds: t.Annotated[Seconds, Doc("Since SIGTERM; null if it had already ended.")]
    cpu: t.Annotated[Real, Doc("The share of that time in which it ran.")] = ABSENT
    cpu_wait: t.Annotated[Real, Doc("The share of that time in which it waited for a CPU.")] = ABSENT
    full_disk: t.Annotated[bool, Doc("Present if the node's disk was full.")] = ABSENT
    excuse: t.Annotated[str, Doc("Present if the test bed is to blame: the cause.")] = ABSENT


class Endings(Record):
    """The nodes that panicked or had to be killed. ``unclean`` counts those without an excuse."""

    unclean: Count = ABSENT
    nodes: Sequence[Ending] = ABSENT


class WatchedStop(Record):
    """An unclean ending, with the masked log before and after SIGTERM, since the stop may remove the file."""

    ending: Ending
    log_before: str
    log_after: str
