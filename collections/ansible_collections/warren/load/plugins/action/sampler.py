# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Start or stop a host's sampler, and fetch its samples. Documented in plugins/modules/sampler.py."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.plugin_utils.actions.framing import FramedAction
from ansible_collections.warren.load.plugins.plugin_utils.actions.recordings import Reply, fetch_files


class ActionModule(FramedAction):
    TRANSFERS_FILES = False
    _requires_connection = True
    _supports_check_mode = True

    def run(self, tmp: str | None = None, task_vars: dict[str, object] | None = None) -> dict[str, object]:
        """Run the module and fetch its files. Fetch errors go to the result's `unavailable` list and are not fatal."""
        super().run(tmp, task_vars)
        result = dict(self._execute_module(task_vars=task_vars))
        host = str((task_vars or {}).get("inventory_hostname") or "the host")
        fetch_files(self, host, [Reply("sampler", self._task.args, result)])
        return result
