# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the command that runs another playbook on the same cluster."""

from __future__ import annotations

import dataclasses
import os
import re
from collections.abc import Collection, Iterable, Mapping

from ansible.template import Templar

from ...module_utils.text.masking import is_secret
from ...module_utils.text.secret_values import REMOVED
from ..ansible_glue import command_line, shell
from ..ansible_glue.ansible_compat import DataLoader, inventory_variables, load_extra_vars
from ..ansible_glue.variable_files import names_in_files
from ..ansible_glue.variables import Variables, magic_variables
from .declarations import PER_HOST, PREFIX, setting_of
from .evaluation import Values, source_of
from .public_variables import host_settings
from .unused import USED

_OFF_VALUES = {"resume": "", "confirm": "false", "wipe": "false", "orphans": ""}
RISKY = frozenset(_OFF_VALUES)  # another command never inherits these
_TEMPLATE = re.compile(r"\{[{%].*?[%}]\}")
_SHORT_NUMBER = re.compile(r"v?\d{1,3}(\.\d{1,3}){0,2}")
_SELECTORS = tuple(PREFIX + name for name in ("cluster", "state_dir", "endpoint"))
# _settings.yml sets `sandbox` by itself, and -e would give one host's value to all hosts.
_NEW_CLUSTER_SETTINGS = sorted(set(USED["cluster-up"]) - RISKY - PER_HOST - {"sandbox"})
_selected_by_play: dict[str, object] = {}  # for the current task, which Ansible runs in a process of its own


def remember_cluster(variables: Variables, templar: Templar, loader: DataLoader) -> None:
    """Note the cluster that a task's play selected. Another playbook sees only -e and the inventory."""
    _selected_by_play.clear()
    _selected_by_play.update(set_by_play(variables, templar, loader))


def set_by_play(variables: Variables, templar: Templar, loader: DataLoader) -> dict[str, object]:
    """Return the variables with which a task's play describes its cluster, unless -e overrides them."""
    magic, typed_settings = magic_variables(variables), set(map(setting_of, load_extra_vars(loader)))
    names = [
        PREFIX + name for name in _NEW_CLUSTER_SETTINGS if PREFIX + name in variables and name not in typed_settings
    ]
    if not (names and "hostvars" in magic):
        return {}
    inventory_vars = inventory_variables(magic["hostvars"], magic.get("inventory_hostname", "localhost"))
    play_vars = {
        name: variables[name] for name in names if source_of(variables[name]) != source_of(inventory_vars.get(name))
    }
    scope = {**play_vars, "inventory_hostname": magic.get("inventory_hostname")}
    evaluated = host_settings(scope, templar.template, Values.of(variables))
    settings = {PREFIX + name: value for name, value in evaluated.items()}
    return {name: settings[name] for name in (*_SELECTORS, *settings) if name in settings}


def follow_up(playbook: str, after: shell.PlaybookCommand | None = None) -> shell.PlaybookCommand:
    """Return the command for a playbook such as ``cluster-down``, on the cluster of ``after`` or of this playbook.

    For example: ``follow_up("cluster-down").setting(wipe="true").text(sudo=True)``.
    """
    # cluster-up must start the cluster that the play asked for. The others only have to find it.
    play_settings = {
        name: value for name, value in _selected_by_play.items() if playbook == "cluster-up" or name in _SELECTORS
    }
    base_command, settings = (after or command_line.typed()).setting(**play_settings), set(USED[playbook]) - RISKY
    if playbook == "report":  # it needs these to find the journal of a killed run
        settings |= {"state_dir", "cluster", "endpoint"}
    if playbook != "cluster-up":  # the others start no program, so spare the user a placeholder for its URL
        masked_settings = (
            setting_of(name) for name, value in base_command.without_secrets().variables.items() if value == REMOVED
        )
        settings -= {"binary", "binary_sha256"} if "binary" in masked_settings else set()
    options = [
        option for option in base_command.options if not option.startswith(tuple(command_line.TAG_OPTIONS.values()))
    ]
    return dataclasses.replace(with_only(base_command, settings), playbooks=[shell.playbook(playbook)], options=options)


def advise(message: str, playbook: str, **settings: object) -> str:
    """Return a message followed by the whole command for the playbook that its last sentence advises."""
    return shell.with_command(message, follow_up(playbook).setting(**settings).text())


def with_only(command: shell.PlaybookCommand, settings: Collection[str]) -> shell.PlaybookCommand:
    """Return a command with only these settings, Ansible's own variables and the files of variables."""
    kept_vars = {
        name: value
        for name, value in command.variables.items()
        if setting_of(name) in settings or name.startswith(("ansible_", "@"))
    }
    already_off = (name for name, value in command.variables.items() if value in _OFF_VALUES.values())
    off_switches = switched_off([*names_in_files(kept_vars), *already_off])
    kept_vars = {name: value for name, value in kept_vars.items() if name not in off_switches} | off_switches
    return dataclasses.replace(command, variables=referenced(kept_vars, command.variables) | kept_vars)


def switched_off(names: Iterable[str]) -> dict[str, object]:
    """Return the variables that override the risky settings among these names."""
    return {name: _OFF_VALUES[setting_of(name)] for name in sorted(names) if setting_of(name) in RISKY}


def referenced(kept_vars: Mapping[str, object], all_vars: Mapping[str, object]) -> dict[str, object]:
    """Return the other given variables that the templates in ``kept_vars`` use.

    Commands end up in the results, and any name may hold a secret. So only paths and short numbers keep their values.
    """
    templates = _TEMPLATE.findall(str([value for name, value in kept_vars.items() if not is_secret(name)]))
    variables = {}
    for name in sorted(all_vars.keys() - kept_vars.keys() & set(re.findall(r"\w+", " ".join(templates)))):
        harmless = os.path.exists(str(all_vars[name])) or _SHORT_NUMBER.fullmatch(str(all_vars[name]))
        variables[name] = all_vars[name] if harmless and not is_secret(name) else REMOVED
    return variables
