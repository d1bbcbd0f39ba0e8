# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hand the parent's hosts over to the runs of a series, as an inventory. PRIVATE to the collection.

Settings and connection variables get the value that they have in the parent, whatever their source. The inventory's
other variables are passed on as they are, because the user's tasks and the roles' options may need them.
"""

from __future__ import annotations

import typing as t
from collections.abc import Mapping

import yaml
from ansible import constants
from ansible.errors import AnsibleError
from ansible.template import Templar, is_trusted_as_template

from ansible_collections.warren.load.plugins.plugin_utils._common import ansible_compat
from ansible_collections.warren.load.plugins.plugin_utils._common.variables import Variables, magic_variables
from ansible_collections.warren.load.plugins.plugin_utils._run.run import COMPANIONS, SHARERS, STANDBY
from ansible_collections.warren.load.plugins.plugin_utils.settings import evaluation
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import PREFIX, SHORT_NAMES
from ansible_collections.warren.load.plugins.plugin_utils.settings.inventory import SANDBOX_RANGE

if t.TYPE_CHECKING:
    from collections.abc import Collection

    from ansible_collections.warren.load.plugins.plugin_utils._common.ansible_compat import DataLoader

# The host variable with the values of the templates given with -e, if they differ between the hosts.
_EVALUATED = "_load_evaluated"
_CONNECTION_VARIABLES = {name for names in constants.MAGIC_VARIABLE_MAPPING.values() for name in names}
# Each playbook sets these itself. The inventory's file and folder are kept, because a template may refer to them.
_MAGIC = {
    *constants.INTERNAL_STATIC_VARS - {"inventory_dir", "inventory_file"},
    *("omit", "vars", "environment", "ansible_check_mode", "ansible_local"),
    *("ansible_failed_task", "ansible_failed_result"),
}


class Untemplated(t.NamedTuple):
    """A value that the child must template itself."""

    value: object


class OwnTemplate(str):
    """A template of ours, which stands for a variable that the user gave with -e."""

    __slots__ = ()


class _Host:
    """What a host hands over. ``evaluated`` has its settings and connection variables, ``others`` the rest."""

    def __init__(self, hostvars: Mapping[str, Variables], name: str, play_vars: Variables, loader: DataLoader) -> None:
        raw, typed = ansible_compat.raw_host_vars(hostvars, name)[0], ansible_compat.load_extra_vars(loader)
        from_inventory = ansible_compat.inventory_variables(hostvars, name)
        # A play's variables outrank the inventory's, but not facts or -e.
        self._scope = {**raw, **play_vars, **{key: raw[key] for key in raw if key not in from_inventory}}
        self._template = Templar(loader, {**self._scope, "hostvars": hostvars}).template
        self._facts = t.cast("Collection[str]", raw.get("ansible_facts", ()))
        self.is_namespace = SANDBOX_RANGE in raw
        self.above_inventory = {key for key in self._scope if key in play_vars or key not in from_inventory}
        # The child gets the same -e, so only its templates need a value.
        constant = {key for key in typed if not _has_template(typed[key])}
        names = [key for key in self._scope if key not in constant and self._is_evaluated(key, typed)]
        self.evaluated = {key: self._value(key) for key in names}
        self.others = {key: Untemplated(value) for key, value in from_inventory.items() if not self._is_ansible_s(key)}

    def _is_ansible_s(self, name: str) -> bool:
        is_fact = name.startswith("ansible_") and name.removeprefix("ansible_") in self._facts
        return name in _MAGIC or (is_fact and name not in _CONNECTION_VARIABLES)

    def _is_evaluated(self, name: str, typed: Variables) -> bool:
        is_setting = name.startswith(PREFIX) or (name in SHORT_NAMES and name in typed)
        return is_setting or (name.startswith("ansible_") and not self._is_ansible_s(name))

    def _value(self, name: str) -> object:
        try:
            if name.startswith("ansible_"):
                return self._template(self._scope[name])
            return evaluation.evaluate(name, self._scope, self._template)
        except AnsibleError:  # it may need the facts of a later play
            return Untemplated(self._scope[name])


class Handover:
    """The ``inventory`` and the ``extra_vars`` of a child run. ``variables`` are those of the parent's task."""

    def __init__(self, variables: Variables, play_vars: Variables, loader: DataLoader) -> None:
        magic = magic_variables(variables)
        helpers = {host for group in (COMPANIONS, STANDBY) for host in magic["groups"].get(group, ())}
        names = [name for name in magic["groups"]["all"] if name not in helpers]
        hosts = {name: _Host(magic["hostvars"], name, play_vars, loader) for name in names}
        # Each run adds the helpers and the namespace hosts that it needs.
        self._hosts = {name: host for name, host in hosts.items() if not host.is_namespace}
        self._controller = hosts.get("localhost") or _Host(magic["hostvars"], "localhost", play_vars, loader)
        self.groups = {
            group: [name for name in members if name in self._hosts]
            for group, members in magic["groups"].items()
            if group not in ("all", "ungrouped", COMPANIONS, STANDBY, SHARERS)
        }
        self._typed = ansible_compat.load_extra_vars(loader).keys() & self._controller.evaluated.keys()
        self.extra_vars = self._extra_vars()

    def _extra_vars(self) -> dict[str, object]:
        """Return the variables that outrank a playbook's own in the parent, and must therefore do so in the child."""
        hosts = list(self._hosts.values()) or [self._controller]
        extra_vars: dict[str, object] = {}
        for name, value in hosts[0].evaluated.items():
            is_uniform = all(name in host.evaluated and host.evaluated[name] == value for host in hosts)
            outranks = name.startswith(PREFIX) and all(name in host.above_inventory for host in hosts)
            if is_uniform and (outranks or name in self._typed):
                extra_vars[name] = value
            elif name in self._typed:
                extra_vars[name] = OwnTemplate(f"{{{{ {_EVALUATED}.{name} }}}}")
        return extra_vars

    @property
    def inventory(self) -> dict[str, object]:
        hosts = {name: self._variables_of(host) for name, host in self._hosts.items()}
        # These reach the controller, and the hosts that a run adds.
        common = {
            name: value
            for name, value in self._variables_of(self._controller).items()
            if not name.startswith(("ansible_", "inventory_"))
            and all(name in variables for variables in hosts.values())
        }
        children = {group: {"hosts": dict.fromkeys(names)} for group, names in self.groups.items()}
        return {"all": {"hosts": hosts, "vars": common, "children": children}}

    def _variables_of(self, host: _Host) -> dict[str, object]:
        typed = {name: host.evaluated[name] for name in self._typed}
        untyped = {name: value for name, value in host.evaluated.items() if name not in typed}
        return {**host.others, **untyped, **({_EVALUATED: typed} if typed else {})}


def _has_template(value: object) -> bool:
    if isinstance(value, Mapping):
        return any(map(_has_template, value.values()))
    if isinstance(value, (list, tuple)):
        return any(map(_has_template, value))
    return isinstance(value, str) and not ansible_compat.ciphertext_of(value) and _looks_like_a_template(value)


def _looks_like_a_template(text: str) -> bool:
    return any(opener in text for opener in ("{{", "{%", "{#"))


class _Dumper(yaml.SafeDumper):
    pass


class _Tagged(t.NamedTuple):
    tag: str
    text: str


_Dumper.add_representer(_Tagged, lambda dumper, value: dumper.represent_scalar(value.tag, value.text))


def to_yaml(variables: Variables) -> str:
    """Return a file for Ansible. Vaulted values stay encrypted, and only an ``Untemplated`` is templated again."""
    return yaml.dump(_plain(variables, is_final=True), Dumper=_Dumper, sort_keys=False)


def _plain(value: object, *, is_final: bool) -> object:
    if isinstance(value, Untemplated):
        return _plain(value.value, is_final=False)
    if ciphertext := ansible_compat.ciphertext_of(value):
        return _Tagged("!vault", ciphertext)
    if isinstance(value, Mapping):
        return {_plain(key, is_final=True): _plain(item, is_final=is_final) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_plain(item, is_final=is_final) for item in value]
    if value is None or isinstance(value, bool):
        return value
    if isinstance(value, (int, float)):
        return int(value) if isinstance(value, int) else float(value)
    # A text that the parent would not template, such as a cloud's tag, must stay text.
    is_template = isinstance(value, OwnTemplate) or (not is_final and is_trusted_as_template(value))
    text = "".join(str(value))  # without Ansible's data tags
    return _Tagged("!unsafe", text) if _looks_like_a_template(text) and not is_template else text
