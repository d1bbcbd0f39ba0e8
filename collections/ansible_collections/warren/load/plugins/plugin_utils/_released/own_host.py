# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Deprecated: derive from Ansible's ActionBase instead. Every module now runs in its own Python process."""

from __future__ import annotations

import importlib
import json
import os
import subprocess
import sys
import typing as t

from ansible.plugins.action import ActionBase

PROFILE = "legacy"


class OwnHostAction(ActionBase):
    def runs_here(self, task_vars: dict[str, t.Any]) -> bool:
        """Always return False. In earlier releases, True meant that the module could run in a forked process."""
        return False


def run_forked(name: str, arguments: dict[str, t.Any], environment: dict[str, str]) -> dict[str, t.Any]:
    """Run an Ansible module in a subprocess, and return its exit code and output. ``name`` is its import path."""
    root = str(importlib.import_module(name).__file__).rpartition(name.replace(".", os.sep))[0]
    process = subprocess.run(
        [sys.executable, "-m", name],
        input=json.dumps({"ANSIBLE_MODULE_ARGS": arguments}),
        env={**os.environ, "PYTHONPATH": os.pathsep.join([root, *sys.path]), **environment},
        capture_output=True,
        text=True,
        errors="surrogateescape",
        check=False,
    )
    lines = {"stdout_lines": process.stdout.splitlines(), "stderr_lines": process.stderr.splitlines()}
    return {"rc": process.returncode, "stdout": process.stdout, "stderr": process.stderr, **lines}
