# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What every kind of fault does: check that this host supports it, apply it, and undo it, also twice.

``prepare`` returns what ``undo`` will need as plain JSON, so that whoever finds it later can undo the fault.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on nodes.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any


class FaultError(Exception):
    """One sentence for the user."""


@dataclass(frozen=True)
class Ask:
    """A fault that is asked for. ``name`` is its target's, for sentences; what a kind does not need is left empty.

    ``pid_file`` names the process, ``pid`` (0: any) the one that it must still name. ``addresses`` are ``host:port``,
    ``loss`` is in percent, ``offset`` in s, ``memory`` in MB, ``bytes_per_second`` and ``iops`` are what a disk keeps.
    ``shares_kernel``: clock and memory of the host are also those of others, which ``anyway`` are hit with it.
    """

    kind: str
    name: str
    pid_file: str = ""
    pid: int = 0
    addresses: list[str] = field(default_factory=list)
    interface: str = ""
    loss: float = 0.0
    offset: float = 0.0
    memory: int = 0
    path: str = ""
    bytes_per_second: int = 0
    iops: int = 0
    shares_kernel: bool = False
    anyway: bool = False


class Kind:
    """What every kind does. ``held``: it lasts only as long as the process that applied it."""

    held = False

    def refusal(self, ask: Ask) -> str | None:
        """Why this host cannot do it, as one sentence with the option and the remedy; None where it can."""
        raise NotImplementedError

    def prepare(self, ask: Ask) -> dict[str, Any]:
        """What undo() will need. Changes nothing. Raises FaultError."""
        raise NotImplementedError

    def apply(self, plan: dict[str, Any]) -> None:
        """Do it. Raises FaultError, or OSError."""
        raise NotImplementedError

    def undo(self, plan: dict[str, Any]) -> str:
        """Undo it, however often it is called and however much of it was done; what came of it, as a clause."""
        raise NotImplementedError
