# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Fetch the load engine's libraries and install them on a host. Documented in plugins/modules/_python_libraries.py."""

from __future__ import annotations

import sys
from pathlib import Path

from ..module_utils.node.state.state_folder import StateFolderError
from ..plugin_utils.actions.delivery import DeliveringAction
from ..plugin_utils.ansible_glue import shell
from ..plugin_utils.ansible_glue.connections import LOCAL, NETNS
from ..plugin_utils.deploy import wheels

SPEC: dict[str, dict[str, object]] = {
    "requirements": {"type": "list", "elements": "str", "required": True},
    "dest": {"type": "str", "required": True},  # type "path" would expand it on the controller, not on the host
    "cache": {"type": "path", "required": True},
    "wheels": {"type": "path"},
    "python": {"type": "str"},
}


class ActionModule(DeliveringAction):
    def act(self, task_vars: dict[str, object]) -> dict[str, object]:
        """Install the load engine's Python libraries on the host, and return the interpreter that can import them.

        Nothing is uploaded if the host already has the libraries. On the controller, Ansible's own interpreter is used
        if it has them.
        """
        options = self.validate_argument_spec(SPEC)[1]
        requirements = options["requirements"]
        on_controller = getattr(self._connection, "transport", "") in (LOCAL, NETNS)
        uses_own_python = on_controller and not options["python"]
        if uses_own_python and wheels.are_installed(requirements):
            return {"changed": False, "python": sys.executable}
        try:
            source = wheels.Source(requirements, Path(options["cache"]), options["wheels"] and Path(options["wheels"]))
            arguments = {**self._task.args, "asked": source.digest}
            result = self._execute_module(module_args=arguments, task_vars=task_vars)
            target_platform = result.pop("missing", None)
            if target_platform is None or self._task.check_mode:
                return result
            archive, sha256 = source.get_archive(str(target_platform))
        except (wheels.WheelsError, StateFolderError) as error:
            if not (uses_own_python and isinstance(error, wheels.WheelsError)):
                return {"failed": True, "msg": str(error)}
            message = f"{str(error).removesuffix('.')}, or install them for Ansible's Python"
            return {"failed": True, "msg": shell.with_command(message, shell.pip_install(*requirements))}
        return self.deliver(str(archive), "The load engine's libraries", {**arguments, "sha256": sha256}, task_vars)
