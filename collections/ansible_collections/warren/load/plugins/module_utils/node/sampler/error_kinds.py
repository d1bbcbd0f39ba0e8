# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognises the errors about a container that a known defect or a step of the run can explain.

A line must match with its cause, because the same opening words with another cause are another error.
plugin_utils/measure/log_errors.py decides what explains each kind.
"""

from __future__ import annotations

import re

from ...text import untrusted

FAILED_PULL = "failed-pull"
FAILED_START = "failed-start"  # at any step after the pull
MISSING = "missing"  # containerd does not have a container that the worker has not begun to stop
STOP_RACE = "stop-race"  # the worker used a container that it was stopping, or had removed
EXITED = "exited"  # the worker signalled a container that had exited
NOT_DELETED = "not-deleted"  # containerd keeps a container whose task was not deleted
MAX_STOPPING = 10_000  # the number of recent stops to remember

_ID = untrusted.UUID.pattern
_STOPPING = re.compile(rf"Stopping task ({_ID}) ".encode())
_STOPPED = re.compile(rf"Task ({_ID}) stopped".encode())
_CALL = rf"Failed to (?:get container status|(?:stop|delete) container {_ID}): (?:failed to [a-z ]+(?:{_ID})?: )+"
_NOT_FOUND = rf'(?:container "{_ID}" in namespace "warren"|container {_ID}|task {_ID} not found): not found'
# What containerd and its shim answer while a task is deleted. Once the shim has exited, that is a bare "not found".
_TASK_ENDING = (
    "(?:(?:container not created|no such container|cannot (?:delete|kill) a deleted process): )?not found"
    "|ttrpc: closed(?:: unknown)?"
    "|task must be stopped before deletion: running: failed precondition"
)
_CAUSES = {
    STOP_RACE: f"(?:no running task found: )?{_NOT_FOUND}|{_TASK_ENDING}",
    MISSING: _NOT_FOUND,
    EXITED: "process already finished: not found",
    NOT_DELETED: f"cannot delete running task {_ID}: failed precondition",
}
# These causes are containerd's answers to one kind of call, so Warren's own words before them do not matter.
_TELLING = (EXITED, NOT_DELETED)
_KINDS = {kind: re.compile(f"{': ' if kind in _TELLING else _CALL}(?:{cause})$") for kind, cause in _CAUSES.items()}
_PULL = re.compile(r"(?i)\bpull")


class ErrorKinds:
    """Classifies the errors of a log that is fed to it line by line."""

    def __init__(self) -> None:
        self._stopping: dict[str, bool] = {}  # whether the stop is in progress, by container id, oldest first

    def note_stop(self, line: bytes) -> None:
        """Remember the container, if the line says that the worker begins or ends its stop."""
        if match := _STOPPING.search(line) or _STOPPED.search(line):
            self._stopping[match[1].decode()] = match.re is _STOPPING
        if len(self._stopping) > MAX_STOPPING:
            del self._stopping[next(iter(self._stopping))]

    def classify(self, error: str, *, is_failed_start: bool) -> tuple[str, str]:
        """Return the kind of an error and the id of its container. Either is "" if it is unknown."""
        container = next(iter(untrusted.UUID.findall(error)), "")
        if is_failed_start:
            return FAILED_PULL if _PULL.search(error) else FAILED_START, container
        matching = (kind for kind, pattern in _KINDS.items() if pattern.search(error))
        kind = next((kind for kind in matching if kind != STOP_RACE or self._is_stopping(container)), "")
        return kind, container

    def _is_stopping(self, container: str) -> bool:
        """The error of a status poll may name no container. Any stop in progress then explains it."""
        return container in self._stopping if container else any(self._stopping.values())
