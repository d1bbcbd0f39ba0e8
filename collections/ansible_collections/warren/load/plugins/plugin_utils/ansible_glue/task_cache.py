# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compute a lookup's value once for each task and host. One condition may call a lookup many times."""

from __future__ import annotations

import multiprocessing
import os
import typing as t

from .variables import Variables, magic_variables

if t.TYPE_CHECKING:
    from collections.abc import Callable


class TaskCache[T]:
    """Ansible forks a process for each task. Its main process instead has new variables for each evaluation."""

    def __init__(self) -> None:
        self._variables: Variables | None = None
        self._values: dict[tuple[int, str], T] = {}  # by process and host

    def get(self, variables: Variables, compute: Callable[[], T]) -> T:
        if multiprocessing.parent_process() is None and variables is not self._variables:
            self._variables, self._values = variables, {}
        key = os.getpid(), magic_variables(variables).get("inventory_hostname", "")
        if key not in self._values:
            self._values[key] = compute()
        return self._values[key]
