# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The two dialects of Warren's API: which RPCs a server has, and what they are called."""

from __future__ import annotations

import enum

from .schema import METHODS, SERVICE

# Canonical RPC names are those of the `containers` dialect. Servers before v1.1 use "Task" instead of "Container".
_TASK_NAMES = {
    "ListContainers": "ListTasks",
    "GetContainer": "GetTask",
    "UpdateContainerStatus": "UpdateTaskStatus",
    "WatchContainers": "WatchTasks",
}
_SINCE_V1_1 = """
UpdateServiceImage RollbackService ReportContainerHealth RequestCertificate StreamEvents
CreateIngress UpdateIngress DeleteIngress GetIngress ListIngresses
CreateTLSCertificate DeleteTLSCertificate GetTLSCertificate ListTLSCertificates
"""
_NOT_IN_TASKS = frozenset(_SINCE_V1_1.split())


class Dialect(str, enum.Enum):
    """A version of Warren's API: ``tasks`` (before v1.1, plaintext) or ``containers`` (v1.1 and later, TLS)."""

    TASKS = "tasks"
    CONTAINERS = "containers"

    def __str__(self) -> str:
        return str(self.value)

    def wire_name(self, method: str) -> str:
        """Translate a canonical RPC name to this dialect. For example, ListContainers is ListTasks in `tasks`."""
        return _TASK_NAMES.get(method, method) if self is Dialect.TASKS else method

    def path(self, method: str) -> str:
        """The HTTP/2 path of ``method``, such as ``/warren.v1.WarrenAPI/ListTasks``."""
        return f"/{SERVICE}/{self.wire_name(method)}"

    def supports(self, method: str) -> bool:
        """Return whether servers of this dialect have ``method``. If not, they answer UNIMPLEMENTED."""
        return method in METHODS and not (self is Dialect.TASKS and method in _NOT_IN_TASKS)

    def methods(self) -> tuple[str, ...]:
        """Return the canonical names of all RPCs in this dialect."""
        return tuple(name for name in METHODS if self.supports(name))
