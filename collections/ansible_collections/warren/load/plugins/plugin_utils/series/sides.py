# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Describe the two clusters of a side-by-side round. PRIVATE to the collection.

The nodes' commands are read from the roles' tasks, so a round starts them as every playbook does.
"""

from __future__ import annotations

import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.node import host, programs
from ansible_collections.warren.load.plugins.plugin_utils._common.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils._paired.spec import ADDRESSES, SideSpec, Start
from ansible_collections.warren.load.plugins.plugin_utils._run import cluster_lookup, recorded
from ansible_collections.warren.load.plugins.plugin_utils._run.controller import describe_controller
from ansible_collections.warren.load.plugins.plugin_utils.results.storage import ResultsError, plain
from ansible_collections.warren.load.plugins.plugin_utils.results.tested_hosts import INTERNAL

from .request import QUICK, SIMULATOR, Program

if t.TYPE_CHECKING:
    from collections.abc import Mapping

    from ansible.template import Templar

    from ansible_collections.warren.load.plugins.plugin_utils._common.ansible_compat import DataLoader
    from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements
    from ansible_collections.warren.load.plugins.plugin_utils.settings.model import Settings

    Context = tuple[Mapping[str, object], Templar, DataLoader]

_TASKS = {"manager": "Start the first manager", "hollow_workers": "Start the hollow workers"}
_DEFAULTS: dict[str, object] = {"environment": {}, "directories": [], "unused": [], "ready_ports": []}


def side_spec(name: str, program: Program, folder: str, own: Measurements, context: Context) -> SideSpec:
    """Describe a side whose state is below ``folder``. ``own`` has the settings of a round. Raises ResultsError."""
    variables, templar, loader = context
    cluster = cluster_lookup.derive(*context)
    binary = program.local_binary(Path(cluster["programs_dir"]))
    changes = {"state_dir": f"{folder}/{name}", "binary": binary, "memory_profile_rate": own["memory_profile_rate"]}
    features, copy = None, ""
    if binary != SIMULATOR:
        try:
            features = programs.detect_features(binary)
        except programs.ProgramError as error:
            raise ResultsError(f"{program.option}: {error}") from error
        copy, changes["dialect"] = f"{folder}/{name}/bin/warren", features["dialect"]
    on_manager = {**variables, "inventory_hostname": cluster["manager_hosts"][0]}
    settings = cluster_lookup.derive(on_manager, templar, loader, changes | {"binary_sha256": ""})
    port = settings["managers"][0]["api_address"].rpartition(":")[2]
    manager = settings["managers"][0] | {"api_address": f"{ADDRESSES[name]}:{port}"}
    seen = {**settings, "me": manager, "managers": [manager], "simulator": f"{folder}/simulator.pyz"}
    seen |= {"python": cluster["python"], "fleet": cluster["fleet"]}
    on_manager |= {"manager_cluster": seen, "binary_program": {**(features or {}), "path": copy}}
    given = recorded.settings_and_digests(*context, cluster)
    run = {
        key: one
        for key, one in settings.items()
        if key in ("scale", "services", "replicas", "containers", "dialect", "fail_at")
    }
    run |= {
        "cluster": settings["name"],
        "scenario": QUICK,
        "image": plain(settings["image"]),
        "digests": given["digests"],
    }
    return {
        "name": name,
        "id": "",
        "folder": "",
        "binary": binary if copy else "",
        "copy": copy,
        "manager": _start("manager", (on_manager, templar, loader)),
        "workers": _start("hollow_workers", ({**variables, "hollow_workers_cluster": seen}, templar, loader)),
        "api_address": manager["api_address"],
        "http_address": manager["http_address"] or "",
        "dialect": settings["dialect"],
        "tls": settings["tls"],
        "tls_name": settings["tls_name"],
        "ca_file": settings["ca_file"],
        "run": run | {"profiling": bool(own["profile"] and copy), "settings": given["settings"] | own},
        "environment": _environment(settings, program, binary if copy else ""),
        "marks": [*["simulator"] * (not copy), "hollow", "shared-host"],
    }


def _start(role: str, context: Context) -> Start:
    """Return the arguments with which ``role`` would start its node."""
    variables, templar, loader = context
    defaults, tasks = (
        loader.load_from_file(f"{COLLECTION}/roles/{role}/{part}/main.yml", trusted_as_template=True)
        for part in ("defaults", "tasks")
    )
    task = next(one for one in tasks if one["name"] == _TASKS[role])
    template = templar.copy_with_new_env(available_variables={**defaults, **variables}).template
    given = {name: template(one) for name, one in task["warren.load.process"].items() if name in Start.__annotations__}
    retrying = {"ready_timeout": float(given["ready_timeout"]), "retries": task.get("retries", 0)}
    return t.cast(Start, _DEFAULTS | given | retrying)


def _environment(settings: Settings, program: Program, binary: str) -> Measurements:
    facts = host.gather_facts(settings["state_dir"], settings["generator"])[0]
    known = {"path": binary, "sha256": program.identity(), "version": host.version(binary)} if binary else {}
    machine = {key: one for key, one in facts.items() if key not in INTERNAL}
    return {
        "program": {"name": settings["program"] if binary else SIMULATOR, "simulator": not binary, **known},
        "hosts": [{"name": settings["generator"], "kind": "generator", **machine}],
        "workers_ready": settings["hollow_workers"],
        "hollow_workers": settings["hollow_workers"],
        "costs": "real" if binary else settings["costs"],
        "clock_factor": settings["clock_factor"],
        "controller": describe_controller(),
    }
