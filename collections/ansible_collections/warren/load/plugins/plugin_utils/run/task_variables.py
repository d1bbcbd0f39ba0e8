# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Access to a task's Ansible variables."""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

from ansible.template import Templar

from ..ansible_glue import connections
from ..ansible_glue.ansible_compat import DataLoader, unless_omitted
from ..ansible_glue.variables import hosts_in_use
from ..settings.declarations import PREFIX
from ..settings.evaluation import Values


class Variables:
    def __init__(self, raw: Mapping[str, t.Any], templar: Templar, loader: DataLoader) -> None:
        self._raw, self._templar, self.loader = raw, templar, loader
        self.context = (raw, templar, loader)
        self.host: str = raw.get("inventory_hostname", "")
        self.check_mode = bool(raw.get("ansible_check_mode"))

    def __contains__(self, name: str) -> bool:
        return name in self._raw

    def get(self, name: str, default: object = None) -> t.Any:
        if name not in self._raw:
            return default
        if name.startswith(PREFIX):
            return Values.of(self._raw).get(name, self._raw, self._templar.template)
        return unless_omitted(self._templar.template, self._raw[name], default)

    def raw(self, name: str) -> t.Any:
        """Return a variable without templating it."""
        return self._raw[name]

    def group(self, name: str) -> list[str]:
        return list(self._raw["groups"].get(name, ()))

    def of_host(self, host: str, name: str) -> t.Any:
        """Return the variable ``name`` of ``host``, or None if there is no such host or variable."""
        if host == self.host:
            return self._raw.get(name)
        hostvars = self._raw.get("hostvars", {})  # --syntax-check has none; its get() raises for an unknown host
        return hostvars[host].get(name) if host in hostvars else None

    def is_local(self, host: str) -> bool:
        """Return whether Ansible runs the tasks of ``host`` on the controller."""
        return connections.plugin_of(self._raw["hostvars"][host]) == connections.LOCAL

    def hosts_in_use(self) -> list[str]:
        return hosts_in_use(self._raw)

    def first_set(self, name: str) -> str:
        """Return the variable ``name`` from the first host on which it is not empty, or "" if there is no such host."""
        return str(next(filter(None, (self.of_host(host, name) for host in self.hosts_in_use())), ""))
