# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
name: cluster
short_description: What the warren_load variables and the inventory say about the cluster
version_added: 0.1.0
author:
  - warren.load contributors (@warren-load)
description:
  - Derives, for the host that asks, addresses, dialect, TLS, paths and sizes from the public C(warren_load_*)
    variables, the groups C(managers), C(workers) and C(generators), and the sandbox that runs.
  - Changes nothing and asks no cluster.
options:
  _terms:
    description: None.
    required: false
"""

EXAMPLES = r"""
- name: Show where the managers listen
  ansible.builtin.debug:
    msg: "{{ lookup('warren.load.cluster').managers | map(attribute='api_address') }}"
"""

RETURN = r"""
_raw:
  description: >-
    One dictionary, among others with C(managers), C(dialect), C(tls), C(connection) (options for the modules), C(dir),
    C(hollow_workers), C(python), and C(errors), a sentence for each wrong setting.
  type: list
  elements: dict
"""

import functools
import multiprocessing
import os
import typing as t
from collections.abc import Mapping

from ansible.plugins.lookup import LookupBase

from ansible_collections.warren.load.plugins.module_utils.node import identity, state_folder
from ansible_collections.warren.load.plugins.plugin_utils.results.places import COLLECTION, caller_folder, results_home
from ansible_collections.warren.load.plugins.plugin_utils.settings import cluster_facts, former_state, services_file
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
_settled: dict[str, dict[str, t.Any]] = {}
_found: dict[tuple[str, str], t.Any] = {}
# In a process that Ansible forked for one task on one host, what was derived holds to its end.
_derived: dict[str, dict[str, t.Any]] = {}
CONTROLLER_ONLY = ("ansible", "junit-xml")


def running(directory: str) -> list[dict[str, t.Any]]:
    """The programs that module process keeps below the directory, in the order of their nodes' names."""
    found: list[dict[str, t.Any]] = []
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


class HostVariables(Mapping[str, Mapping[str, t.Any]]):
    """The hosts' variables, looked up only when one is asked for that may have changed."""

    def __init__(self, host_vars: t.Any) -> None:
        self._host_vars = host_vars

    def __getitem__(self, host: str) -> Mapping[str, t.Any]:
        return OneHost(host, self._host_vars)

    def __iter__(self) -> t.Iterator[str]:
        return iter(self._host_vars)

    def __len__(self) -> int:
        return len(self._host_vars)


class OneHost(Mapping[str, t.Any]):
    """A host's variables; those that are settled are asked for once."""

    def __init__(self, host: str, host_vars: t.Any) -> None:
        self._host = host
        self._host_vars = host_vars

    def __getitem__(self, name: str) -> t.Any:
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


class LookupModule(LookupBase):
    def run(self, terms: list[str], variables: t.Any = None, **kwargs: t.Any) -> list[dict[str, t.Any]]:
        """One dictionary; see plugin_utils/cluster_facts."""
        host = variables.get("inventory_hostname", "localhost")  # for the hosts of a play there is none
        if multiprocessing.parent_process() is None:  # Ansible itself, which sees facts change
            return [self._derive(host, variables)]
        if host not in _derived:
            _derived[host] = self._derive(host, variables)
        return [_derived[host]]

    def _derive(self, host: str, variables: t.Any) -> dict[str, t.Any]:
        host_vars = variables.get("hostvars") or {}  # a syntax check has none
        around = cluster_facts.Surroundings(
            host=host,
            local=self._templar.template(variables.get("ansible_connection", "")) == "local"
            or host not in variables["groups"]["all"],
            groups=variables["groups"],
            host_vars=HostVariables(host_vars),
            environment=os.environ,
            playbook_python=variables["ansible_playbook_python"],
            requirements=requirements(),
            results_home=results_home(),
            root=state_folder.is_root(),
            folder=caller_folder(),
            running=running,
            lost=lost,
            unsafe=unsafe,
            stays=former_state.stays,
            services_file=lambda path: services_file.read(path, self._loader.get_text_file_contents),
        )
        return cluster_facts.derive(public_variables(self._templar, self._loader, variables), around)
