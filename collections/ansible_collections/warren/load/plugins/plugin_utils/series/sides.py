# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describe the load and the two clusters of a side-by-side round.

The nodes' commands come from the roles' defaults, so a user's changes to those apply to a round too.
"""

from __future__ import annotations

import dataclasses
import typing as t
from collections.abc import Callable, Mapping

from ansible.template import Templar

from ...module_utils.files import ISSUED_CERTIFICATE, implies_tls, is_issued_certificate
from ...module_utils.generator.side_by_side.spec import SideSpec, Start
from ...module_utils.generator.workload import workload
from ...module_utils.node.rounds.namespaces import ADDRESSES
from ...module_utils.text.units import duration_seconds
from ..ansible_glue.ansible_compat import DataLoader
from ..paths import COLLECTION
from ..run.state import Result
from ..settings.cluster.topology import SCALES
from ..settings.cluster_facts import node_flags
from ..settings.model import Settings
from ..settings.values import Public

Context = tuple[Mapping[str, object], Templar, DataLoader]

MANAGER, WORKERS = "manager-1", "hollow-workers"


@dataclasses.dataclass(frozen=True)
class RoundLoad:
    """The size of each cluster of a round. The calls go on for at least ``running_seconds`` once all containers run."""

    services: int
    replicas: int
    workers: int
    kinds: str = ""
    running_seconds: float = 2.0

    @classmethod
    def of(cls, cluster: Settings, public: Public) -> RoundLoad:
        """Return the load of the settings. The workers of an inventory take no part in a round."""
        workers = public.get("workers", SCALES[cluster["scale"]]["workers"])
        return cls(cluster["services"], cluster["replicas"], workers, cluster["kinds"])

    @property
    def containers(self) -> int:
        services = workload(self.kinds, "", self.replicas)
        return sum(services.of(number + 1).containers(self.workers) for number in range(self.services))


def role_defaults(role: str, cluster: Settings, context: Context, **extra_vars: object) -> Callable[[str], t.Any]:
    """Return a function that gives the value of one of a role's defaults, or of the variable that overrides it."""
    variables, templar, loader = context
    defaults = loader.load_from_file(f"{COLLECTION}/roles/{role}/defaults/main.yml", trusted_as_template=True)
    scope = {**defaults, **variables, f"{role}_cluster": cluster, **extra_vars}
    template = templar.copy_with_new_env(available_variables=scope).template
    return lambda name: template(scope[name])


def side_settings(name: str, folder: str, program: Result, workers: int, cluster: Settings) -> Settings:
    """Return ``cluster`` as it would be for a sandbox in ``folder``.

    ``program`` is the result of the module `_program`, or {} for the simulator.
    """
    default_dialect = cluster["dialect"] if cluster["dialect"] != "auto" else SCALES[cluster["scale"]]["dialect"]
    dialect = program.get("dialect", default_dialect)
    tls = "tls" if dialect == "containers" else "plaintext"
    addresses = {"api_address": f"{ADDRESSES[name]}:8080", "raft_address": "127.0.0.1:7946"}
    manager = {"name": MANAGER, **addresses, "http_address": "127.0.0.1:9090"}
    changes = {
        "sandbox": True,
        "binary": program.get("path", ""),
        "simulated": not program,
        "dialect": dialect,
        "tls": tls,
        "ca_file": f"{folder}/{MANAGER}/home/.warren/certs/manager-{MANAGER}/ca.crt" if tls == "tls" else "",
        "dir": folder,
        "node_dir": f"{folder}/{MANAGER}",
        "me": manager,
        "managers": [manager],
        "raft_map": "",
        "hollow_workers": workers,
        "hollow_prefix": "worker-",
        "fleet": {"name": WORKERS, "first": 1, "count": workers},
        "fleet_hosts": [],
    }
    ca_file = cluster["_given_ca_file"] or cluster["ca_file"]
    if tls == "plaintext" and implies_tls(ca_file, cluster["client_cert_file"], cluster["client_key_file"]):
        changes["ca_file"] = ca_file  # so that the side's clients refuse to connect
    if not cluster["client_cert_file"] or is_issued_certificate(cluster["client_cert_file"]):
        issued_path = f"{folder}/{ISSUED_CERTIFICATE}" if tls == "tls" else ""
        changes |= {"client_cert_file": issued_path, "client_key_file": issued_path}
    settings = t.cast("Settings", {**cluster, **changes})
    settings["_flags"] = node_flags(settings)
    return settings


def side_spec(name: str, run_id: str, settings: Settings, program: Result, context: Context) -> SideSpec:
    """Describe a side. ``settings`` come from side_settings()."""
    binary_copy_path = f"{settings['dir']}/bin/warren" if program else ""
    manager_default = role_defaults(
        "manager", settings, context, inventory_hostname=MANAGER, binary_program={**program, "path": binary_copy_path}
    )
    workers = _workers(role_defaults("hollow_workers", settings, context))
    return {
        "name": name,
        "id": run_id,
        "folder": settings["dir"],
        "binary": settings["binary"],
        "copy": binary_copy_path,
        "manager": _manager(manager_default, settings),
        "workers": workers,
        "stats_file": f"{workers['chdir']}/stats.json",
        "api_address": settings["me"]["api_address"],
        "http_address": settings["me"]["http_address"] or "",
        "dialect": settings["dialect"],
        "tls": settings["tls"],
        "tls_name": settings["tls_name"],
        "ca_file": settings["ca_file"],
        "client_cert_file": settings["client_cert_file"],
        "client_key_file": settings["client_key_file"],
    }


def _manager(default: Callable[[str], t.Any], settings: Settings) -> Start:
    start = default("_manager_start")
    return {
        "name": MANAGER,
        "argv": [
            *default("manager_program"),
            "cluster",
            "init",
            *default("manager_addresses"),
            *default("manager_flags"),
        ],
        "environment": {"HOME": default("manager_home"), **settings["environment"]},
        "directories": [default("manager_home")],
        "unused": default("manager_unused"),
        "chdir": settings["node_dir"],
        "pid_file": default("manager_pid_file"),
        "log_file": default("manager_log_file"),
        "ready_pattern": start["ready_pattern"],
        "ready_ports": [settings["me"]["api_address"]],
        "ready_timeout": start["ready_timeout"],
        "retries": start["retries"],
    }


def _workers(default: Callable[[str], t.Any]) -> Start:
    folder = default("hollow_workers_dir")
    return {
        "name": WORKERS,
        "argv": default("hollow_workers_argv"),
        "environment": {},
        "directories": [],
        "unused": [],
        "chdir": folder,
        "pid_file": f"{folder}/pid.json",
        "log_file": f"{folder}/log",
        "ready_pattern": "Hollow workers are running",
        "ready_ports": [],
        "ready_timeout": duration_seconds(str(default("hollow_workers_ready_timeout"))),
        "retries": 0,
    }
