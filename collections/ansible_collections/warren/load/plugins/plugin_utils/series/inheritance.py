# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Find the settings that a child run would not get from the inventory and -e. PRIVATE to the collection.

Those are the `vars` of the user's imports, the facts of their earlier plays, and templates that use either.
"""

from __future__ import annotations

import typing as t
from collections.abc import Mapping, Sequence

import yaml
from ansible.errors import AnsibleError
from ansible.template import Templar

from ansible_collections.warren.load.plugins.module_utils.units import truncate_list
from ansible_collections.warren.load.plugins.plugin_utils._common import ansible_compat
from ansible_collections.warren.load.plugins.plugin_utils._common.variables import Variables, magic_variables
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import ResultsError
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import PREFIX
from ansible_collections.warren.load.plugins.plugin_utils.settings.inventory import HOLLOW_GROUP
from ansible_collections.warren.load.plugins.plugin_utils.settings.public_variables import PYTHON
from ansible_collections.warren.load.plugins.plugin_utils.settings.unused import PER_NODE_SETTINGS

if t.TYPE_CHECKING:
    from ansible_collections.warren.load.plugins.plugin_utils._common.ansible_compat import DataLoader

_PER_NODE = {PREFIX + name for name in (*PER_NODE_SETTINGS, "binary")}
_UNRESOLVED = object()  # the value of a template that may need the facts of a later play


class Untemplated(t.NamedTuple):
    """A value that the child must template itself."""

    value: object


class _Host:
    """The variables of a host in this playbook, and those that it would have in a child."""

    def __init__(self, hostvars: Mapping[str, Variables], name: str, play_vars: Variables, loader: DataLoader) -> None:
        raw, extra_vars = ansible_compat.raw_host_vars(hostvars, name)[0], ansible_compat.load_extra_vars(loader)
        self.inherited = ansible_compat.inventory_variables(hostvars, name) | extra_vars
        overriding = {key: raw[key] for key in raw if key in extra_vars or key not in self.inherited}
        self.variables = {**raw, **play_vars, **overriding}
        self._hostvars, self._loader = hostvars, loader

    def value(self, name: str, scope: Variables) -> object:
        if name not in scope:
            return None
        try:
            return Templar(self._loader, {**scope, "hostvars": self._hostvars}).template(scope[name])
        except AnsibleError:
            return _UNRESOLVED


def missing_variables(variables: Variables, play_vars: Variables, loader: DataLoader) -> dict[str, object]:
    """Return what a child needs as extra variables to have this playbook's settings and connection variables.

    ``variables`` are the generator's. Raises ResultsError if extra variables cannot express a setting.
    """
    magic = magic_variables(variables)
    groups = (magic["groups"].get(group, ()) for group in ("generators", "managers", "workers", HOLLOW_GROUP))
    names = dict.fromkeys(name for group in groups for name in group)
    hosts = [_Host(magic["hostvars"], name, play_vars, loader) for name in names]
    connection_names = {name for name in play_vars if name.startswith("ansible_")}
    settings = {name for host in hosts for name in host.variables if name.startswith(PREFIX)}
    missing = {}
    for name in sorted(settings | connection_names):
        readers = [
            host for host in (hosts if name in _PER_NODE | connection_names else hosts[:1]) if name in host.variables
        ]
        parent_values = [host.value(name, host.variables) for host in readers]
        if parent_values != [host.value(name, host.inherited) for host in readers]:
            missing[name] = _extra_variable(name, readers, parent_values, play_vars)
    if missing.get(PYTHON, magic["ansible_playbook_python"]) != magic["ansible_playbook_python"]:
        raise _refusal(PYTHON, "it would also replace the load engine's Python")
    return missing


def _extra_variable(name: str, hosts: Sequence[_Host], parent_values: Sequence[object], play_vars: Variables) -> object:
    if parent_values[0] is not _UNRESOLVED and all(value == parent_values[0] for value in parent_values):
        return parent_values[0]
    if name in play_vars and parent_values == [
        host.value(name, {**host.inherited, name: play_vars[name]}) for host in hosts
    ]:
        return Untemplated(play_vars[name])
    raise _refusal(name, "your playbook gives it a different value on each host")


def _refusal(name: str, reason: str) -> ResultsError:
    return ResultsError(f"{name} cannot be passed on to the runs, because {reason}: set it in the inventory.")


def check_hosts(variables: Variables) -> None:
    """Raise ResultsError if an earlier play has added managers or workers, which a child's inventory would lack."""
    magic = magic_variables(variables)
    hosts = dict.fromkeys(
        host for group in ("managers", "workers", HOLLOW_GROUP) for host in magic["groups"].get(group, ())
    )
    raw = {host: ansible_compat.raw_host_vars(magic["hostvars"], host)[0] for host in hosts}
    if added := [host for host in hosts if raw[host].get("inventory_file", "") is None]:
        raise ResultsError(
            f"The runs cannot get the hosts that your playbook has added ({truncate_list(added, 3)}): list them in an "
            "inventory."
        )


class _Dumper(yaml.SafeDumper):
    pass


class _Tagged(t.NamedTuple):
    tag: str
    text: str


_Dumper.add_representer(_Tagged, lambda dumper, value: dumper.represent_scalar(value.tag, value.text))


def to_yaml(variables: Variables) -> str:
    """Return a file for -e. Vaulted values stay encrypted, and only an ``Untemplated`` is templated again."""
    return yaml.dump(_plain(variables, is_final=True), Dumper=_Dumper)


def _plain(value: object, *, is_final: bool) -> object:
    if isinstance(value, Untemplated):
        return _plain(value.value, is_final=False)
    if ciphertext := ansible_compat.ciphertext_of(value):
        return _Tagged("!vault", ciphertext)
    if isinstance(value, Mapping):
        return {_plain(key, is_final=False): _plain(item, is_final=is_final) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_plain(item, is_final=is_final) for item in value]
    if value is None or isinstance(value, bool):
        return value
    if isinstance(value, (int, float)):
        return int(value) if isinstance(value, int) else float(value)
    text = "".join(str(value))  # without Ansible's data tags
    return _Tagged("!unsafe", text) if is_final and any(opener in text for opener in ("{{", "{%", "{#")) else text
