# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Start the sandbox cluster for one side of a side-by-side comparison. PRIVATE to the collection.

This runs the same commands as the `manager` and `hollow_workers` roles, which are too slow to run in every round. The
nodes are never stopped explicitly: they exit when the side's Linux namespaces are destroyed.
"""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.node import programs, state_folder, supervision
from ansible_collections.warren.load.plugins.plugin_utils.deploy import simulator_archive

if t.TYPE_CHECKING:
    from ansible_collections.warren.load.plugins.plugin_utils.settings.model import Settings

# Startup is retried because Warren occasionally exits when it creates its join tokens before it has become leader.
START_ATTEMPTS = 3
READY_TIMEOUT = 60.0


def manager_pid_file(settings: Settings) -> str:
    return f"{settings['first_manager_dir']}/pid.json"


def start_manager(settings: Settings) -> None:
    """Install the simulator, and start the only manager. Raises ProgramError, SupervisionError or OSError."""
    state_folder.make(settings["dir"])
    state_folder.write(settings["simulator"], simulator_archive.build())
    program = _manager(settings)
    for attempt in range(1, START_ATTEMPTS + 1):
        try:
            supervision.start(program)
        except supervision.SupervisionError as error:
            if error.returncode is None or attempt == START_ATTEMPTS:
                raise
        else:
            return


def start_workers(settings: Settings) -> None:
    """Start the hollow workers. Raises SupervisionError or OSError.

    ``settings`` must contain the address of the running manager.
    """
    name = settings["fleet"]["name"]
    folder = f"{settings['dir']}/{name}"
    argv = [settings["python"], settings["simulator"], "hollow-workers", "start"]
    argv += ["--count", str(settings["hollow_workers"]), "--prefix", settings["hollow_prefix"]]
    argv += ["--stats-file", f"{folder}/stats.json", "--manager", settings["managers"][0]["api_address"]]
    argv += [*settings["_flags"]["hollow"], *(["--ca-file", settings["ca_file"]] if settings["ca_file"] else [])]
    supervision.start(
        supervision.Program(
            name,
            argv,
            f"{folder}/pid.json",
            f"{folder}/log",
            chdir=folder,
            labels={"run": "yes"},
            ready_pattern="Hollow workers are running",
            ready_timeout=READY_TIMEOUT,
        )
    )


def _manager(settings: Settings) -> supervision.Program:
    manager, folder = settings["managers"][0], settings["first_manager_dir"]
    if settings["binary"]:
        features = programs.detect_features(settings["binary"])
        command, dialect, flags = [settings["binary"]], features["dialect"], features["flags"]
    else:
        command, dialect = [settings["python"], settings["simulator"]], settings["dialect"]
        flags = [*settings["_flags"]["manager"], "--http-addr", str(manager["http_address"])]
        flags += ["--raft-key-file", f"{settings['dir']}/raft.key"]
    data, home = f"{folder}/data", f"{folder}/home"
    addresses = ["--bind-addr", str(manager["raft_address"]), "--api-addr", manager["api_address"]]
    return supervision.Program(
        manager["name"],
        [
            *command,
            *("cluster", "init", "--node-id", manager["name"], *addresses),
            *("--data-dir", data, "--enable-pprof", *flags),
        ],
        manager_pid_file(settings),
        f"{folder}/log",
        chdir=folder,
        environment={"HOME": home, **settings["environment"]},
        labels={"role": "manager", "dialect": dialect, "run": "yes"},
        directories=[home],
        unused=[data, home],
        ready_pattern="gRPC API listening on",
        ready_ports=[manager["api_address"]],
        ready_timeout=READY_TIMEOUT,
    )
