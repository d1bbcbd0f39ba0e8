# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the address behind a name that only the SSH configuration knows."""

from __future__ import annotations

import functools
import shlex
import subprocess
import sys

from ansible import constants
from ansible.errors import AnsibleError
from ansible.plugins.loader import connection_loader

from ..ansible_glue import connections
from ..ansible_glue.variables import Variables

TIMEOUT = 10.0
_OPTIONS = ("ssh_executable", "ssh_args", "ssh_common_args", "ssh_extra_args")
# A process of its own resolves the name, because a lookup can crash a forked worker on macOS.
_RESOLVE = "import socket, sys; socket.getaddrinfo(sys.argv[1], None)"


def real_name(name: str, host_variables: Variables) -> str:
    """Return the HostName to which Ansible's ssh connects for ``name``, unless this machine can resolve ``name``."""
    if connections.of(host_variables).plugin not in ("ssh", "smart"):
        return name
    try:
        ssh_variables = {
            key: host_variables[key] for key in (f"ansible_{option}" for option in _OPTIONS) if key in host_variables
        }
        connection_loader.get("ssh", class_only=True)  # defines the plugin's options
        program, *options = (
            constants.config.get_config_value(
                option, plugin_type="connection", plugin_name="ssh", variables=ssh_variables
            )
            for option in _OPTIONS
        )
        return _ask_ssh(name, (str(program), *(word for text in options for word in shlex.split(text or ""))))
    except AnsibleError, OSError, ValueError, subprocess.TimeoutExpired:
        return name  # the login reports what is wrong


@functools.cache
def _ask_ssh(name: str, command: tuple[str, ...]) -> str:
    lines = _run(*command, "-G", "--", name).stdout.splitlines()
    hostname = next((line.removeprefix("hostname ") for line in lines if line.startswith("hostname ")), name)
    is_alias = hostname.lower() != name.lower() and _run(sys.executable, "-ISc", _RESOLVE, name).returncode
    return hostname if is_alias else name


def _run(*command: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run(
        command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=TIMEOUT, check=False
    )
