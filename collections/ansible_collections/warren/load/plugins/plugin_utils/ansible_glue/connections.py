# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""How Ansible connects to a host: by its variables, or else by the command line and Ansible's configuration."""

from __future__ import annotations

import typing as t
from collections.abc import Callable

from ansible import constants, context
from ansible.module_utils.parsing.convert_bool import boolean

from .ansible_compat import unless_omitted
from .variables import Variables

LOCAL, NETNS = "local", "warren.load._netns"
_ALIASES = constants.MAGIC_VARIABLE_MAPPING
# The variables that of() reads. Unlike `become`, they do not change during a playbook.
VARIABLES = tuple(name for option in ("connection", "remote_addr", "port", "remote_user") for name in _ALIASES[option])


class Connection(t.NamedTuple):
    plugin: str  # the short name, if it is one of Ansible's own
    address: str  # "" if it is the host's name
    port: int | str | None
    user: str  # "" if SSH chooses

    @property
    def shares_kernel(self) -> bool:
        """Whether the host runs on the controller's kernel."""
        return self.plugin in (LOCAL, NETNS)


def _unchanged(value: object) -> object:
    return value


def of(variables: Variables, template: Callable[[object], object] = _unchanged) -> Connection:
    """Return the connection of the host that has these variables."""

    def option(name: str, configured: object = None) -> t.Any:
        return _option(variables, template, name, configured)

    return Connection(
        plugin=plugin_of(variables, template),
        address=str(option("remote_addr") or ""),
        port=option("port", constants.DEFAULT_REMOTE_PORT),
        user=str(option("remote_user", constants.DEFAULT_REMOTE_USER) or ""),
    )


def plugin_of(variables: Variables, template: Callable[[object], object] = _unchanged) -> str:
    """Return the connection plugin. This evaluates no other variable, which may be set only later."""
    plugin = str(_option(variables, template, "connection", constants.DEFAULT_TRANSPORT))
    return plugin.removeprefix("ansible.builtin.").removeprefix("ansible.legacy.")


def become_user(variables: Variables, template: Callable[[object], object] = _unchanged) -> str:
    """Return the user that the host's tasks become, or "" if they become none."""
    if not boolean(_option(variables, template, "become", constants.DEFAULT_BECOME), strict=False):
        return ""
    return str(_option(variables, template, "become_user", constants.DEFAULT_BECOME_USER))


def _option(variables: Variables, template: Callable[[object], object], name: str, configured: object) -> object:
    """Return an option by Ansible's precedence. Our plays set no keyword for it, except on the controller."""
    given = (variables.get(alias) for alias in _ALIASES[name])
    values = (unless_omitted(template, value) for value in given if value is not None)
    return next((value for value in values if value is not None), context.CLIARGS.get(name) or configured)
