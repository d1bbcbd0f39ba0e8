# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Ask ssh how it reaches a host: at which address behind an alias, and whether through another host."""

from __future__ import annotations

import functools
import shlex
import subprocess

from ansible import constants
from ansible.errors import AnsibleError
from ansible.plugins.loader import connection_loader

from ...module_utils.node.system import addresses, commands
from ..ansible_glue import connections
from ..ansible_glue.variables import Variables

TIMEOUT = 10.0
_OPTIONS = ("ssh_executable", "ssh_args", "ssh_common_args", "ssh_extra_args")


def real_name(name: str, host_variables: Variables) -> str:
    """Return the HostName to which Ansible's ssh connects for ``name``, unless this machine can resolve ``name``."""
    hostname = _configuration(name, host_variables).get("hostname", name)
    return hostname if hostname.lower() != name.lower() and not addresses.Address(name, 22).ips else name


def is_direct(host_variables: Variables) -> bool:
    """Return whether ssh is known to connect to the host itself, and not to a jump host, a proxy or a tunnel."""
    name = connections.of(host_variables).address or str(host_variables["inventory_hostname"])
    options = _configuration(name, host_variables)
    is_tunnel = addresses.parse(f"[{options.get('hostname', 'localhost')}]:22").is_loopback
    return not (is_tunnel or options.keys() & {"proxyjump", "proxycommand"})


def _configuration(name: str, host_variables: Variables) -> dict[str, str]:
    """Return the options with which Ansible's ssh connects to ``name``, or {} if they are unknown."""
    connection = connections.of(host_variables)
    if connection.plugin not in ("ssh", "smart"):
        return {}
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
        user = ("-l", connection.user) if connection.user else ()  # a Match block may ask for it
        return _ask_ssh(name, (str(program), *user, *(word for text in options for word in shlex.split(text or ""))))
    except AnsibleError, OSError, ValueError, subprocess.TimeoutExpired:
        return {}  # the login reports what is wrong


@functools.cache
def _ask_ssh(name: str, command: tuple[str, ...]) -> dict[str, str]:
    output = commands.execute([*command, "-G", "--", name], TIMEOUT).stdout
    return dict(line.partition(" ")[::2] for line in output.splitlines())
