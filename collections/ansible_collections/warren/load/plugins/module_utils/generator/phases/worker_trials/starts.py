# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The trials of how a worker starts containers."""

from __future__ import annotations

import typing as t

from ....api import rollout_rpcs
from ....api.images import SLEEP
from ....api.schema import message
from ....api.timers import WORKER_POLL
from ....api.worker_limits import TOO_LARGE
from ....node.containers.container_specs import runs_command
from ....node.system import process_table
from ....records.measurements.containers import TrialCase
from ...workload import GLOBAL, REPLICATED
from . import host
from .bench import UndecidedError
from .registry_relay import RegistryRelay

if t.TYPE_CHECKING:
    from collections.abc import Collection, Mapping

    from .bench import Bench

# The shell ignores the last two words. They are lost if a command is joined and split, or cut short.
COMMAND = ["/bin/sh", "-c", SLEEP, "two words", "--last=a,b"]
ENVIRONMENT = {"TRIAL_PLAIN": "1", "TRIAL_ODD": "a=b c,d"}
NEW_ENVIRONMENT = ENVIRONMENT | {"TRIAL_PLAIN": "2"}
# A process may get 128 KiB in one variable, and 2 MiB in all.
LARGE_ENVIRONMENT = {f"TRIAL_{index}": "x" * 100_000 for index in range(10)}
LARGE_REPLICAS = 12  # as large a list as that of 10,000 containers with a modest environment
PULLED_TOGETHER = 6
RELATIVE_FOLDER = "./warren-worker-data"  # the default of --data-dir


async def commands(bench: Bench) -> None:
    """Compare processes with their services: first those of each kind of service, and then those after updates."""
    both = await bench.create(1, command=COMMAND, env=ENVIRONMENT)
    everywhere = await bench.create(1, command=COMMAND, env=ENVIRONMENT, mode=GLOBAL)
    only_command = await bench.create(1, command=COMMAND)
    only_environment = await bench.create(1, env=ENVIRONMENT)
    await bench.started(4, both, everywhere, only_command, only_environment)
    _count_commands(bench, "command", bench.running(both, everywhere, only_command))
    _count_environments(bench, "environment", bench.running(both, everywhere, only_environment), ENVIRONMENT)
    if bench.has_shown:
        return

    old = await bench.started(2, both, everywhere, reported=True)
    await bench.update(both, replicas=2, env=NEW_ENVIRONMENT)
    updated = [both]
    if await rollout_rpcs.is_implemented(bench.cluster, rollout_rpcs.UPDATE):
        request = message("UpdateServiceImageRequest")(
            id=everywhere.id, image=f"{bench.options.image}-next", strategy="rolling"
        )
        await bench.cluster.write(rollout_rpcs.UPDATE, request)
        updated.append(everywhere)
    await bench.until("new containers to start", lambda: all(bench.running(service) - old for service in updated))
    _count_commands(bench, "updated-command", bench.running(*updated) - old)
    _count_environments(bench, "updated-environment", bench.running(both) - old, NEW_ENVIRONMENT)


def _count_commands(bench: Bench, case: str, ids: Collection[str]) -> None:
    found = {key: process_table.command_line(bench.processes[key]) for key in ids}
    readable = [key for key in ids if found[key]]
    bench.count(case, readable, [key for key in readable if not runs_command(found[key], COMMAND)])


def _count_environments(bench: Bench, case: str, ids: Collection[str], expected: Mapping[str, str]) -> None:
    entries = {f"{name}={value}".encode() for name, value in expected.items()}
    found = {key: process_table.environment(bench.processes[key]) for key in ids}
    readable = [key for key in ids if found[key]]
    bench.count(case, readable, [key for key in readable if not entries.issubset(found[key])])


async def image_pulls(bench: Bench) -> None:
    """Count the pulls for containers that start together, and for other services once the image is there."""
    async with RegistryRelay(bench.options.image).serving() as relay:
        service = await bench.create(PULLED_TOGETHER, image=relay.image)
        await bench.until("a pull", lambda: relay.lookups and len(bench.wanted(service)) == PULLED_TOGETHER)
        await bench.pause(WORKER_POLL + 1, "holding back the image")
        relay.is_open.set()
        await bench.started(PULLED_TOGETHER, service)
        together = relay.lookups
        bench.cases.append(TrialCase(name="together", count=together, of=PULLED_TOGETHER))
        for mode in (REPLICATED, GLOBAL):
            await bench.started(1, await bench.create(1, image=relay.image, mode=mode))
        bench.cases.append(TrialCase(name="later", count=relay.lookups - together, of=2))


async def reply_size(bench: Bench) -> None:
    """Make the worker's list too large for gRPC's default, and then ask for one start and one stop."""

    def has_rejected() -> bool:
        return bench.worker.has_logged(TOO_LARGE)

    shrinking = await bench.create(2)
    await bench.started(2, shrinking)
    large = await bench.create(LARGE_REPLICAS, env=LARGE_ENVIRONMENT)
    size = LARGE_REPLICAS * sum(map(len, LARGE_ENVIRONMENT.values()))
    await bench.until(
        "a large list of containers", lambda: sum(bench.records[key].ByteSize() for key in bench.wanted(large)) > size
    )
    new = await bench.create(1)
    retired = await bench.scale_down(shrinking)
    await bench.until("a new container", lambda: bench.wanted(new))
    await bench.until(
        "the worker to start one container and stop another",
        lambda: has_rejected() or (bench.running(new) and retired.isdisjoint(bench.processes)),
    )
    asked = bench.wanted(new) | retired
    bench.count("rejected", asked, asked if has_rejected() else ())


async def data_folder(bench: Bench) -> None:
    """Start containers with an embedded containerd. If that fails, an absolute folder shows whether the path did it."""

    def restart(folder: str) -> None:
        bench.show("restarting the worker with its own containerd")
        bench.worker.kill()
        bench.worker.start_embedded(folder, bench.options.containerd_config)

    restart(RELATIVE_FOLDER)
    service = await bench.create(2)
    await bench.until("containers to start or fail", lambda: len(bench.running(service)) == 2 or bench.failed(service))
    running, unstarted = bench.running(service), bench.failed(service)
    if not running:
        await bench.delete(service)
        restart(str(host.EMBEDDED_FOLDER / "absolute"))
        await bench.witness()
        bench.count("relative", unstarted, unstarted)
    elif host.is_containerd_relative() and not bench.worker.has_own_containerd:
        # containerd 1.7 makes its paths absolute. That says nothing of the one that the build will ship.
        raise UndecidedError("the build has no containerd, and this machine's accepts the relative paths that it got")
    else:
        bench.count("relative", running, ())
        if not host.is_containerd_relative():
            _count_manager_paths(bench)


def _count_manager_paths(bench: Bench) -> None:
    """The worker makes the path absolute, so its containerd may need that. `cluster init` starts the same one."""
    bench.show("starting a manager with its own containerd")
    arguments = bench.worker.containerd_arguments_of_manager(RELATIVE_FOLDER)
    if arguments is None:
        raise UndecidedError("`cluster init` did not start the containerd in its data folder")
    is_relative = host.has_relative_paths(arguments)
    if is_relative and bench.worker.has_own_containerd:
        raise UndecidedError("only `worker start` makes the path absolute, and `cluster init` ran no container")
    bench.cases.append(TrialCase(name="manager", count=int(is_relative), of=1))
