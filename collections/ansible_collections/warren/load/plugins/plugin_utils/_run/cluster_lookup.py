# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lookup `cluster`: gathers what cluster_facts.derive needs from Ansible. PRIVATE to the collection."""

from __future__ import annotations

import functools
import os
import typing as t
from collections.abc import Mapping

from ansible.template import Templar

from ansible_collections.warren.load.plugins.module_utils.node import identity, state_folder
from ansible_collections.warren.load.plugins.plugin_utils._common.ansible_compat import (
    DataLoader,
    load_extra_vars,
)
from ansible_collections.warren.load.plugins.plugin_utils._common.paths import COLLECTION, caller_folder, results_home
from ansible_collections.warren.load.plugins.plugin_utils._common.variables import Variables, magic
from ansible_collections.warren.load.plugins.plugin_utils.scenario import files
from ansible_collections.warren.load.plugins.plugin_utils.settings import cluster_facts, former_state, services_file
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import SHORT_NAMES
from ansible_collections.warren.load.plugins.plugin_utils.settings.inventory import Surroundings
from ansible_collections.warren.load.plugins.plugin_utils.settings.model import RunningNode, Settings
from ansible_collections.warren.load.plugins.plugin_utils.settings.public_variables import public_variables

# What an inventory says of a host and no task changes. Asking Ansible for a host's variables takes 2 ms, and every host
# asks for every other's.
SETTLED = (
    "ansible_connection",
    "ansible_host",
    "ansible_port",
    "ansible_user",
    "lima_owner",
    "warren_load_api_address",
    "warren_load_host_id",
    "warren_load_http_address",
    "warren_load_log_file",
    "warren_load_node_address",
    "warren_load_raft_address",
    "warren_load_worker_kind",
)
# What one task finds out, and none changes.
FOUND_ONCE = ("cluster_login",)
_settled: dict[str, dict[str, object]] = {}
_found: dict[tuple[str, str], object] = {}
CONTROLLER_ONLY = ("ansible", "junit-xml", "plotly")


def running(directory: str) -> list[RunningNode]:
    """The programs that module process keeps below the directory, in the order of their nodes' names."""
    found: list[RunningNode] = []
    for node in sorted(os.listdir(directory)) if os.path.isdir(directory) else []:
        record = identity.running_record(os.path.join(directory, node, "pid.json"))
        if record is not None:
            found.append({"node": node, "name": record.name, "pid": record.pid, "labels": record.labels})
    return found


@functools.cache
def lost(directory: str) -> list[str]:
    """The nodes that run although their pid files are gone. To look once is enough: we start none like that."""
    nodes = identity.marked_nodes(directory)
    return [node for node in nodes if not os.path.exists(os.path.join(directory, node, "pid.json"))]


def unsafe(directory: str) -> str:
    """A sentence if others could have put something there, or if somebody has; empty where it can be used."""
    try:
        return state_folder.foreign(directory)
    except state_folder.StateFolderError as error:
        return str(error)
    except OSError as error:
        return f"{directory} cannot be used ({error.strerror}): set warren_load_state_dir to a folder of your own."


class HostVariables(Mapping[str, Variables]):
    """The hosts' variables, looked up only when one is asked for that may have changed."""

    def __init__(self, host_vars: Mapping[str, Variables]) -> None:
        self._host_vars = host_vars

    def __getitem__(self, host: str) -> Variables:
        return OneHost(host, self._host_vars)

    def __iter__(self) -> t.Iterator[str]:
        return iter(self._host_vars)

    def __len__(self) -> int:
        return len(self._host_vars)


class OneHost(Mapping[str, object]):
    """A host's variables; those that are settled are asked for once."""

    def __init__(self, host: str, host_vars: Mapping[str, Variables]) -> None:
        self._host = host
        self._host_vars = host_vars

    def __getitem__(self, name: str) -> object:
        if name in FOUND_ONCE:
            if (self._host, name) not in _found:
                _found[self._host, name] = self._host_vars[self._host][name]
            return _found[self._host, name]
        if name not in SETTLED:
            return self._host_vars[self._host][name]
        if self._host not in _settled:
            own = self._host_vars.get(self._host) or {}
            if not own:
                raise KeyError(name)  # it may be added later
            _settled[self._host] = {each: own[each] for each in SETTLED if each in own}
        return _settled[self._host][name]

    def __iter__(self) -> t.Iterator[str]:
        return iter(self._host_vars.get(self._host) or {})

    def __len__(self) -> int:
        return len(self._host_vars.get(self._host) or {})


def requirements() -> list[str]:
    """What the generator's Python needs: the collection's requirements without the controller's own."""
    with open(os.path.join(COLLECTION, "requirements.txt"), encoding="utf-8") as stream:
        lines = [line.split("#")[0].strip() for line in stream]
    return [line for line in lines if line and not line.startswith(CONTROLLER_ONLY)]


def derive(
    variables: Variables, templar: Templar, loader: DataLoader, changes: Mapping[str, object] | None = None
) -> Settings:
    """The lookup's dictionary. ``changes``: settings without their prefix that win over all variables."""
    host = magic(variables).get("inventory_hostname", "localhost")  # for the hosts of a play there is none
    host_vars = magic(variables).get("hostvars") or {}  # a syntax check has none
    around = Surroundings(
        host=host,
        local=templar.template(variables.get("ansible_connection", "")) == "local"
        or host not in magic(variables)["groups"]["all"],
        groups=magic(variables)["groups"],
        host_vars=HostVariables(host_vars),
        environment=os.environ,
        playbook_python=magic(variables)["ansible_playbook_python"],
        requirements=requirements(),
        results_home=results_home(),
        root=state_folder.is_root(),
        folder=caller_folder(),
        running=running,
        lost=lost,
        unsafe=unsafe,
        stays=former_state.stays,
        services_file=lambda path: services_file.read(path, loader.get_text_file_contents),
    )
    defaults, errors = _scenario_settings(variables, templar, loader)
    public = public_variables(templar, loader, variables, {name: one[0] for name, one in defaults.items()}, changes)
    public.errors += errors
    found = cluster_facts.derive(public, around)
    for name, (value, place) in defaults.items():
        wrong = f"warren_load_{name} is " if public.given(name) == value else None
        found["errors"] = [f"{place}: {one}" if wrong and one.startswith(wrong) else one for one in found["errors"]]
    return found


def typed(variables: Variables, templar: Templar, loader: DataLoader) -> set[str]:
    """The settings on the command line, without their prefix."""
    names = (SHORT_NAMES.get(name, name) for name in load_extra_vars(loader))
    return {name.removeprefix("warren_load_") for name in names if name.startswith("warren_load_")}


def scenario(variables: Variables, templar: Templar, loader: DataLoader) -> files.Scenario:
    """The playbook's scenario: variable load_scenario names a built-in one, or is empty. Raises ScenarioError."""
    if name := templar.template(variables.get("load_scenario", files.DEFAULT)):
        return files.built_in(str(name))
    given = public_variables(templar, loader, variables).get("scenario_file")
    if not given:
        raise files.ScenarioError("This playbook needs a scenario: name its file with -e scenario_file=mine.yml.")
    if given in files.built_in_names():
        return files.built_in(given)
    path = os.path.normpath(os.path.join(caller_folder(), os.path.expanduser(given)))
    return files.load(path, loader.get_text_file_contents)


def _scenario_settings(
    variables: Variables, templar: Templar, loader: DataLoader
) -> tuple[dict[str, tuple[object, str]], list[str]]:
    """The scenario's own defaults, each with its place in the file, and what is wrong with the file."""
    if "load_scenario" not in variables:
        return {}, []
    try:
        found = scenario(variables, templar, loader)
    except files.ScenarioError as error:
        return {}, [str(error)]
    return {name: (value, found.place(found.settings, name)) for name, value in found.settings.items()}, []
