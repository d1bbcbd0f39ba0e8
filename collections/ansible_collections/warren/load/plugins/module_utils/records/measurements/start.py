# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How the cluster's start went."""

from __future__ import annotations

import typing as t
from collections.abc import Sequence

from ..figures import Count, Text, Whole
from ..record import ABSENT, Record
from ..shapes import Doc


class LogEnd(Record):
    node: str
    lines: Sequence[str]


class FailedStart(Record):
    """What the build kept from starting. One of the three counts is 1, and the others are absent."""

    cluster: Count = ABSENT
    workers: Count = ABSENT
    create: Count = ABSENT
    text: str = ABSENT
    logs: Sequence[LogEnd] = ABSENT


class StartCrashRow(Record):
    """A node that crashed at start-up and was not started again."""

    node: str
    code: t.Annotated[Whole, Doc("The exit code: negative for a signal, null if unknown.")]
    stack: t.Annotated[Sequence[str], Doc("Go's message, then the frames, innermost first.")]
    last_lines: t.Annotated[Sequence[str], Doc("The end of the log, if there is no stack.")]
    log: str = ABSENT
    known: t.Annotated[bool, Doc("Whether this is start-panic, in the last attempt.")]
    host: str = ABSENT
    full_disk: t.Annotated[bool, Doc("Present if the node's disk was full.")] = ABSENT


class ManagerStarts(Record):
    """How often the run started the first manager, and how many of those starts ended in the defect start-panic."""

    attempts: Count = ABSENT
    known_panics: Count = ABSENT
    races: t.Annotated[Count, Doc("The starts that the reproducer of start-panic got ahead of their election.")] = (
        ABSENT
    )
    failed_joins: Count = ABSENT


class ContainerTrial(Record):
    """Whether the sandbox's hosts could run a container without Warren."""

    passed: bool = ABSENT
    error: t.Annotated[Text, Doc("What the machine lacks, if that is known.")] = ABSENT
