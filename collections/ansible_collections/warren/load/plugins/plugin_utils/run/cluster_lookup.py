# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gather the Ansible data that cluster_facts.derive() needs for the `cluster` lookup."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import os
import typing as t
from collections.abc import Mapping

from ansible.errors import AnsibleError, AnsibleValueOmittedError
from ansible.template import Templar

from ...module_utils.node.faults.fault_kinds import POWER_LOSS
from ...module_utils.node.inspection.host import usable_cpus
from ...module_utils.node.processes import identity
from ...module_utils.node.state import state_folder
from ..ansible_glue import connections
from ..ansible_glue.ansible_compat import DataLoader, load_extra_vars, raw_host_vars
from ..ansible_glue.command_line import FROM_PARENT
from ..ansible_glue.variables import Variables, magic_variables
from ..deploy import libraries
from ..paths import caller_folder, results_home
from ..plan import fault_steps, scenario_files
from ..settings import cluster_facts, evaluation
from ..settings.clean_ups import CleanUp
from ..settings.cluster import former_state, sandbox_network
from ..settings.cluster.inventory import SANDBOX_RANGE, Surroundings
from ..settings.declarations import PREFIX, SHORT_NAMES
from ..settings.model import RunningNode, Settings
from ..settings.public_variables import public_variables
from ..settings.unused import ALL, USED
from ..settings.user_files import services_file
from . import ssh_aliases

# No task changes these inventory variables, so they can be cached.
# Caching matters: fetching a host's variables takes 2 ms, and every host reads those of every other host.
CONSTANT_VARIABLES = (
    *connections.VARIABLES,
    "lima_owner",
    SANDBOX_RANGE,
    "warren_load_api_address",
    "warren_load_host_id",
    "warren_load_http_address",
    "warren_load_log_file",
    "warren_load_node_address",
    "warren_load_raft_address",
    "warren_load_worker_kind",
)
# Variables that are registered once by a task and never change afterwards.
REGISTERED_ONCE = ("cluster_login",)
_settled_cache: dict[tuple[str, CleanUp | None], dict[str, object]] = {}
_found_once_cache: dict[tuple[str, str], object] = {}
IGNORE_RUNNING = "_load_ignore_running"  # a variable: derive the settings as if no sandbox were running


def running_nodes(directory: str) -> list[RunningNode]:
    """Return the running nodes that the `_process` module started under ``directory``, sorted by name."""
    nodes: list[RunningNode] = []
    for node in sorted(os.listdir(directory)) if os.path.isdir(directory) else []:
        record = identity.running_record(os.path.join(directory, node, "pid.json"))
        if record is not None:
            nodes.append({"node": node, "name": record.name, "pid": record.pid, "labels": record.labels})
    return nodes


@functools.cache
def nodes_without_pid_file(directory: str) -> list[str]:
    """Return the nodes that are running although their pid file is missing.

    The result can be cached, because every node that the playbook starts later has a pid file.
    """
    nodes = identity.running_node_names(directory)
    return [node for node in nodes if not os.path.exists(os.path.join(directory, node, "pid.json"))]


def unsafe_directory_error(directory: str) -> str:
    """Return an error if another user could write to ``directory`` or has written to it, or "" if it is safe."""
    try:
        return state_folder.foreign_files_error(directory)
    except state_folder.StateFolderError as error:
        return str(error)
    except OSError as error:
        return f"{directory} cannot be used ({error.strerror}): set warren_load_state_dir to a folder of your own."


class HostVariables(Mapping[str, Variables]):
    """A view of ``hostvars`` that caches the variables that cannot change."""

    def __init__(
        self,
        host_vars: Mapping[str, Variables],
        evaluated: evaluation.Values | None = None,
        clean_up: CleanUp | None = None,
    ) -> None:
        self._host_vars, self._clean_up = host_vars, clean_up
        self._evaluated = evaluated or evaluation.Values({})

    def __getitem__(self, host: str) -> Variables:
        return OneHost(host, self._host_vars, self._evaluated, self._clean_up) if host in self._host_vars else {}

    def __iter__(self) -> t.Iterator[str]:
        return iter(self._host_vars)

    def __len__(self) -> int:
        return len(self._host_vars)


class OneHost(Mapping[str, object]):
    """One host's variables. Those that cannot change during a playbook are fetched only once."""

    def __init__(
        self, host: str, host_vars: Mapping[str, Variables], evaluated: evaluation.Values, clean_up: CleanUp | None
    ) -> None:
        self._host, self._clean_up = host, clean_up
        self._host_vars = host_vars
        self._evaluated = evaluated

    def __getitem__(self, name: str) -> object:
        if name in REGISTERED_ONCE:
            if (self._host, name) not in _found_once_cache:
                _found_once_cache[self._host, name] = self._host_vars[self._host][name]
            return _found_once_cache[self._host, name]
        if name not in CONSTANT_VARIABLES:
            return self._read([name])[name]
        if (key := (self._host, self._clean_up)) not in _settled_cache:
            _settled_cache[key] = self._read(CONSTANT_VARIABLES)
        return _settled_cache[key][name]

    def _read(self, names: t.Iterable[str]) -> dict[str, object]:
        """Return the values of those of the variables that the host has, and does not omit."""
        raw, template = raw_host_vars(self._host_vars, self._host)
        values = {}
        for name in (name for name in names if name in raw):
            read = functools.partial(self._evaluated.get, name, raw, template)
            # In a clean-up, the check of the settings reports a template that fails, or else the host's login does.
            with contextlib.suppress(AnsibleError if self._clean_up else AnsibleValueOmittedError):
                if not name.startswith(PREFIX):
                    values[name] = template(raw[name])
                elif not self._clean_up or self._clean_up.sees(name, read):
                    values[name] = read()
        return values

    def __iter__(self) -> t.Iterator[str]:
        return iter(self._host_vars[self._host])

    def __len__(self) -> int:
        return len(self._host_vars[self._host])


@functools.lru_cache(maxsize=1)
def _forget_changed_hosts(_count: int) -> None:
    """Empty the cache whenever the number of hosts changes, because `add_host` may have changed others too."""
    _settled_cache.clear()


def derive(
    variables: Variables,
    templar: Templar,
    loader: DataLoader,
    changes: Mapping[str, object] | None = None,
    found_hollow: tuple[str, ...] = (),
) -> Settings:
    """Compute the result of the `cluster` lookup. ``changes`` maps unprefixed setting names to override values."""
    # The host name is undefined while a play's `hosts` is templated.
    host = magic_variables(variables).get("inventory_hostname", "localhost")
    host_vars = magic_variables(variables).get("hostvars") or {}  # undefined during a syntax check
    _forget_changed_hosts(len(magic_variables(variables)["groups"]["all"]))
    clean_up = CleanUp.of(variables, templar.template)
    defaults, errors, cuts_power = ({}, [], False) if clean_up else _scenario_settings(variables, templar, loader)
    public = public_variables(
        templar, loader, variables, {name: default[0] for name, default in defaults.items()}, changes
    )
    public.errors += errors
    scenario_path = _scenario_path(str(public.given("scenario_file") or ""))
    surroundings = Surroundings(
        cpus=usable_cpus(),
        host=host,
        local=connections.plugin_of(variables, templar.template) == connections.LOCAL
        or host not in magic_variables(variables)["groups"]["all"],
        groups=magic_variables(variables)["groups"],
        host_vars=HostVariables(host_vars, evaluation.Values.of(variables), clean_up),
        environment=os.environ,
        playbook_python=magic_variables(variables)["ansible_playbook_python"],
        requirements=libraries.for_generators(),
        results_home=results_home(),
        root=state_folder.is_root(),
        is_base=bool(variables.get("_load_is_base")),
        cuts_power=cuts_power,
        found_hollow=found_hollow,
        hybrid=scenario_files.has_hybrid_node(scenario_path),
        reproduces=scenario_files.defect_of(scenario_path),
        plans_load="services" in USED.get(templar.template(variables.get("settings_playbook", "")), ALL),
        cleans_up=clean_up is not None,
        folder=caller_folder(),
        running=running_nodes,
        network=sandbox_network.read,
        lost=nodes_without_pid_file,
        real_name=ssh_aliases.real_name,
        unsafe=unsafe_directory_error,
        stays=former_state.keeps_former_folder,
        services_file=lambda path: services_file.read(path, loader.get_text_file_contents),
    )
    if variables.get(IGNORE_RUNNING):
        surroundings = dataclasses.replace(surroundings, running=lambda _folder: [], network=lambda *_names: None)
    settings = cluster_facts.derive(public, surroundings)
    for name, (value, location) in defaults.items():
        error_prefix = f"warren_load_{name} is " if public.given(name) == value else None
        settings["errors"] = [
            f"{location}: {error}" if error_prefix and error.startswith(error_prefix) else error
            for error in settings["errors"]
        ]
    return settings


def extra_var_settings(variables: Variables, templar: Templar, loader: DataLoader) -> set[str]:
    """Return the names of the settings that the user gave with -e, without their prefix."""
    extra_vars = load_extra_vars(loader)
    names = (SHORT_NAMES.get(name, name) for name in extra_vars if name not in extra_vars.get(FROM_PARENT, ()))
    return {name.removeprefix("warren_load_") for name in names if name.startswith("warren_load_")}


def scenario(variables: Variables, templar: Templar, loader: DataLoader) -> scenario_files.Scenario:
    """Load the scenario to run. Raises ScenarioError.

    The variable load_scenario selects a built-in scenario. If it is empty, the setting scenario_file is used instead.
    """
    if name := templar.template(variables.get("load_scenario", scenario_files.DEFAULT)):
        return scenario_files.built_in(str(name))
    name_or_path = public_variables(templar, loader, variables).get("scenario_file")
    if not name_or_path:
        raise scenario_files.ScenarioError(
            "This playbook needs a scenario: name its file with -e scenario_file=mine.yml."
        )
    if name_or_path in scenario_files.built_in_names():
        return scenario_files.built_in(name_or_path)
    return scenario_files.load(_scenario_path(name_or_path), loader.get_text_file_contents)


def _scenario_path(given: str) -> str:
    return os.path.normpath(os.path.join(caller_folder(), os.path.expanduser(given)))


def _scenario_settings(
    variables: Variables, templar: Templar, loader: DataLoader
) -> tuple[dict[str, tuple[object, str]], list[str], bool]:
    """Return ``(defaults, errors, cuts_power)`` for the scenario.

    ``defaults`` maps each setting that the scenario sets to ``(value, its file and line)``.
    """
    if "load_scenario" not in variables:
        return {}, [], False
    try:
        loaded = scenario(variables, templar, loader)
    except scenario_files.ScenarioError as error:
        return {}, [str(error)], False
    fault_kinds = (
        public_variables(templar, loader, variables, loaded.settings, fault.given).get("fault")
        for fault in fault_steps.faults_of(loaded)
    )
    defaults = {name: (value, loaded.place(loaded.settings, name)) for name, value in loaded.settings.items()}
    return defaults, [], POWER_LOSS in fault_kinds
