# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How a stage of a run reaches the host of its task. Action `_run` implements this with Ansible."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Mapping

from . import relay
from .state import Result

Arguments = Mapping[str, object]
"""The arguments of a module. Those that are None are omitted."""


class StageError(Exception):
    """An error that fails the stage's task. ``result`` is the result of the module that failed, if one did."""

    def __init__(self, message: str, result: Result | None = None, phase: str = "") -> None:
        super().__init__(message)
        self.result, self.phase = result or {}, phase


class Host(t.Protocol):
    def call(self, module: str, arguments: Arguments, *, check_mode: bool = False) -> Result:
        """Run one of the collection's modules. A failure or an unreachable host gives a result with "failed"."""

    def run_phase(self, module: str, arguments: Arguments, label: str, polled: Callable[[Result], None]) -> Result:
        """Run the module of a phase with live progress, and pass its status to ``polled`` after each poll."""

    def append(self, path: str, text: str) -> bool:
        """Append to a file, and return whether that succeeded."""

    def files(self) -> relay.Host:
        """Return an object that copies files to and from the host."""

    def modules_in(self, task_file: str) -> list[str]:
        """Return the modules that a task file calls. Raises ValueError if Ansible cannot load it."""

    def say(self, text: str) -> None:
        """Print a line."""

    def warn(self, text: str) -> None: ...

    def sleep(self, seconds: float) -> None:
        """Wait. Does not return if ansible-playbook has been killed."""


def required(result: Result, phase: str = "") -> Result:
    """Return a module's result. Raises StageError if the module failed."""
    if result.get("failed"):
        raise StageError(str(result.get("msg") or "unknown"), result, phase)
    return result
