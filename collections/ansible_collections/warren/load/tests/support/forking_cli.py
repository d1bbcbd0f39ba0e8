# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs ansible-inventory many times for the cost of one import of Ansible.

A server process imports the real command-line program, and forks a child for each call. Ansible reads its own
environment variables on import, so these are fixed per server. All other variables are set per call.
"""

from __future__ import annotations

import importlib
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path


class InventoryCli:
    """One server for each set of Ansible's environment variables. ``folder`` is their home."""

    def __init__(self, folder):
        self._folder = folder
        self._servers = {}

    def run(self, arguments, environment, cwd):
        """Return the exit code, stdout and stderr of `ansible-inventory ARGUMENTS`."""
        key = frozenset(item for item in environment.items() if "ANSIBLE_" in item[0])
        if key not in self._servers:
            self._servers[key] = subprocess.Popen(
                [sys.executable, "-P", __file__],
                env=environment | {"HOME": str(self._folder)},
                cwd=self._folder,
                stdin=subprocess.PIPE,
                stdout=subprocess.PIPE,
                text=True,
            )
        server, output = self._servers[key], Path(tempfile.mkdtemp(dir=self._folder))
        print(json.dumps([arguments, environment, str(cwd), str(output)]), file=server.stdin, flush=True)
        code = int(server.stdout.readline())
        return code, *((output / name).read_text(encoding="utf-8") for name in ("stdout", "stderr"))

    def close(self):
        for server in self._servers.values():
            server.communicate()


def _run_in_child(main, arguments, environment, cwd, output):
    code = 250
    try:
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        for descriptor, name in ((1, "stdout"), (2, "stderr")):
            os.dup2(os.open(f"{output}/{name}", os.O_WRONLY | os.O_CREAT, 0o600), descriptor)
        os.chdir(cwd)
        os.environ.clear()
        os.environ.update(environment)
        main(["ansible-inventory", *arguments])
    except SystemExit as error:
        code = error.code or 0
    finally:
        sys.stdout.flush()
        sys.stderr.flush()
        os._exit(code)  # an exit handler would remove the temporary folder that the server's other children need


def _serve():
    main = importlib.import_module("ansible.cli.inventory").main
    for line in sys.stdin:
        if not (pid := os.fork()):
            _run_in_child(main, *json.loads(line))
        print(os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]), flush=True)


if __name__ == "__main__":
    _serve()
