# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run of a series inherits from its parent.

A task in a run sees the hosts, groups, variables and plugins that it would see if the run's playbook had been imported
in the series' place. The parent writes a copy of them to a private pipe. In the run, the inventory plugin `_parent`
restores the plugins' folders and the inventory from it, and the callback `_parent` restores the rest.
"""

from __future__ import annotations

import base64
import dataclasses
import functools
import os
import pickle
from pathlib import Path

from ansible import constants

from ..ansible_glue import ansible_state
from ..ansible_glue.ansible_compat import Play, inventory_variables
from ..ansible_glue.command_line import FROM_PARENT, playbook_folders
from ..ansible_glue.variables import (
    COMPANIONS,
    EVALUATED,
    SHARERS,
    STANDBY,
    Variables,
    controller_of,
    hosts_in_use,
    magic_variables,
)
from ..report import junit
from ..settings import evaluation
from ..settings.cluster.inventory import SANDBOX_RANGE
from .supervisor import PIPE_VARIABLE

PLUGIN = "warren.load._parent"
QUIET = "warren.load.quiet"
# The variables that the series' own plays have set.
_OF_THE_SERIES = ("load_series", "load_junit", "series_manager", "cluster_login", EVALUATED)


@dataclasses.dataclass(frozen=True)
class Inheritance:
    state: ansible_state.InheritedState
    environment: dict[str, str | None]  # the parent's values of the variables that environment() sets

    def encoded(self, variables: Variables) -> str:
        """Return the text for the pipe of a run to which the series gives ``variables``."""
        extra_vars = {**self.state.extra_vars, **variables, FROM_PARENT: list(variables)}
        state = dataclasses.replace(self.state, extra_vars=extra_vars)
        return base64.b64encode(ansible_state.dumps(dataclasses.replace(self, state=state))).decode()

    def restore_variables(self, plays: list[Play]) -> None:
        ansible_state.restore_variables(self.state, plays)


def of_parent(variables: Variables, play_vars: Variables, extra_vars: Variables) -> Inheritance:
    """Return what the runs inherit. ``variables`` are those of the series' task."""
    magic = magic_variables(variables)
    state = ansible_state.capture(magic["hostvars"], play_vars)
    for scope in (state.play_vars, *state.set_facts.values()):
        for name in _OF_THE_SERIES:
            scope.pop(name, None)
    # Each run adds the helpers and the namespace hosts that it needs.
    helpers = {host for group in (COMPANIONS, STANDBY) for host in magic["groups"].get(group, ())}
    state.remove_hosts(helpers | {name for name, own in state.hosts.items() if SANDBOX_RANGE in own})
    state.remove_groups((COMPANIONS, STANDBY, SHARERS))
    _hand_over_settings(state, variables, extra_vars)
    overwritten = {name: os.environ.get(name) for name in environment()}
    return Inheritance(state, overwritten)


def _hand_over_settings(state: ansible_state.InheritedState, variables: Variables, extra_vars: Variables) -> None:
    """Give the runs the series' values. Those of the whole cluster replace their templates, for the user's tasks."""
    values = evaluation.Values.of(variables)
    state.set_facts.setdefault(controller_of(variables), {})[evaluation.OF_SERIES] = values.by_key
    state.extra_vars |= values.of_cluster(extra_vars)
    state.play_vars |= values.of_cluster(state.play_vars)
    for host in state.hosts.keys() & hosts_in_use(variables):
        state.hosts[host] |= values.of_cluster(inventory_variables(magic_variables(variables)["hostvars"], host))


def environment() -> dict[str, str]:
    """Return the variables with which a run reads its inheritance, and parses none of the inventory's sources.

    Its output is a log for people, so it loads no callback of the user's, nor that of ansible-runner.
    """
    folders = playbook_folders()
    role_folders = [*(folder / "roles" for folder in folders), *constants.DEFAULT_ROLES_PATH, *folders]
    return {
        "ANSIBLE_INVENTORY_ENABLED": PLUGIN,
        "ANSIBLE_ROLES_PATH": os.pathsep.join(map(str, role_folders)),
        "ANSIBLE_STDOUT_CALLBACK": QUIET,
        "ANSIBLE_CALLBACKS_ENABLED": ",".join([PLUGIN, *([junit.CALLBACK] if junit.callback_writes() else [])]),
        "ANSIBLE_CALLBACK_PLUGINS": os.devnull,
    }


@functools.cache
def received() -> Inheritance:
    """In a run, return its inheritance. Only the parent can write to the pipe, so it is safe to unpickle."""
    inheritance: Inheritance = pickle.loads(base64.b64decode(Path(os.environ.pop(PIPE_VARIABLE)).read_bytes()))
    # The user's tasks may start Ansible with an inventory of their own.
    for name, value in inheritance.environment.items():
        os.environ.pop(name, None)
        if value is not None:
            os.environ[name] = value
    return inheritance
