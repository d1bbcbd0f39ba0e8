# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A Host that runs the load generator's modules directly, bypassing Ansible. PRIVATE to the collection.

Ansible packages each module with its imports, and compiles them on every call. That adds seconds to each round of a
side-by-side comparison. Such comparisons always run on the controller, which can import the modules directly.
"""

from __future__ import annotations

import json
import subprocess
import typing as t
from pathlib import Path

import ansible

from ansible_collections.warren.load.plugins.plugin_utils._common.paths import COLLECTION

if t.TYPE_CHECKING:
    from collections.abc import Callable

    from . import relay
    from .host import Arguments, Host
    from .state import Result

# The modules that can be run directly, in addition to the phases' modules. All others need their action plugin.
_DIRECT = ("cleanup", "host_info", "judge", "preflight")
_FOR_ANSIBLE = ("exception", "invocation", "warnings", "deprecations")
_START = (
    "import runpy, sys; sys.path[:] = [*filter(None, sys.path), *sys.argv[2:]]; name = sys.argv[1]; del sys.argv[1:]; "
    "runpy.run_module(name, run_name='__main__')"
)


class DirectHost:
    """A Host that runs modules directly with the interpreter ``python``, and delegates everything else to ``host``."""

    def __init__(self, host: Host, python: str) -> None:
        self._host, self._python = host, python

    def call(self, module: str, arguments: Arguments, *, check_mode: bool = False) -> Result:
        if module in _DIRECT and not check_mode:
            return self._run(module, arguments)
        return self._host.call(module, arguments, check_mode=check_mode)

    def run_phase(self, module: str, arguments: Arguments, label: str, polled: Callable[[Result], None]) -> Result:
        """Run a phase's module without showing live progress, and without repeating slow calls to profile them."""
        self.say(f"{label:<10} running")
        return self._run(module, {**arguments, "limits": None})

    def append(self, path: str, text: str) -> bool:
        return self._host.append(path, text)

    def files(self) -> relay.Host:
        return self._host.files()

    def modules_in(self, task_file: str) -> list[str]:
        return self._host.modules_in(task_file)

    def say(self, text: str) -> None:
        self._host.say(text)

    def warn(self, text: str) -> None:
        self._host.warn(text)

    def sleep(self, seconds: float) -> None:
        self._host.sleep(seconds)

    def _run(self, module: str, arguments: Arguments) -> Result:
        given = {name: value for name, value in arguments.items() if value is not None}
        paths = (Path(COLLECTION).parents[2], Path(ansible.__file__).parents[1])
        done = subprocess.run(
            [self._python, "-c", _START, f"ansible_collections.warren.load.plugins.modules.{module}", *paths],
            input=json.dumps({"ANSIBLE_MODULE_ARGS": given}),
            capture_output=True,
            text=True,
            errors="replace",
            check=False,
        )
        try:
            result = json.loads(done.stdout.strip().rpartition("\n")[2])
        except ValueError:
            reason = (done.stderr.strip().splitlines() or [f"exit code {done.returncode}"])[-1]
            return {"failed": True, "msg": f"The module {module} ended without a result: {reason[:200]}"}
        return {"failed": False, **{name: value for name, value in result.items() if name not in _FOR_ANSIBLE}}
