# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The trials of how a worker stops containers."""

from __future__ import annotations

import asyncio
import contextlib
import signal
import typing as t

from ....api.images import START, UNSTARTABLE
from ....api.timers import HEARTBEAT, RECONCILER_TICK, WORKER_POLL
from ....node.containers import containerd
from ...polling.observing import ENDED, in_background
from ...workload import GLOBAL
from . import host
from .bench import UndecidedError
from .registry_relay import RegistryRelay

if t.TYPE_CHECKING:
    from collections.abc import AsyncIterator, Callable, Collection, Iterable, Iterator

    from .bench import Bench

    # Holds up starts during its block, and gives a function that says whether it has caught one.
    Hold = contextlib.AbstractAsyncContextManager[Callable[[], bool]]

STOPPING = "waiting for containers to stop"
REMOVING = "waiting for containers to be removed"
SPREAD_STOPS = 10  # so many stops are spread over the time between two heartbeats
HELD_REPLICAS = 3
HOLD = 2 * WORKER_POLL + 1  # seconds in which a worker hears of a stop
SHIM_POLL = 0.005  # runc needs ten times as long to create a container


async def orphans(bench: Bench) -> None:
    """Delete services: one as soon as its containers run, when Warren may still list them as pending, and two later."""
    early, replicated, everywhere = await bench.create(2), await bench.create(2), await bench.create(1, mode=GLOBAL)
    new = await bench.started(2, early)
    await bench.pause(1.0, STOPPING)  # a stop during the start is the defect `early-stops`
    await bench.delete(early)
    await bench.started(3, replicated, everywhere, reported=True)
    cases = {"new": new, "replicated": bench.running(replicated), "global": bench.running(everywhere)}
    await bench.delete(replicated, everywhere)
    deleted = {key for ids in cases.values() for key in ids}
    ran_on = await bench.outlasting(STOPPING, lambda: deleted & bench.processes.keys())
    for name, ids in cases.items():
        bench.count(name, ids, ran_on)


async def forgotten_containers(bench: Bench) -> None:
    """Let containers exit or fail to start. If the worker removes them, end others around a restart of the worker."""
    exiting, unstartable = await bench.create(2), await bench.create(1, image=UNSTARTABLE[START])
    await bench.until("a start to fail", lambda: bench.failed(unstartable))
    unstarted = bench.failed(unstartable)
    await bench.delete(unstartable)
    completed, killed = await bench.started(2, exiting, reported=True)
    host.send(bench.processes[completed], signal.SIGTERM)
    host.send(bench.processes[killed], signal.SIGKILL)
    before, after = await bench.create(3), await bench.create(3)
    await _count_kept(bench, {"completed": {completed}, "killed": {killed}, "unstarted": unstarted})
    if bench.has_shown:
        return

    await bench.started(6, before, after, reported=True)
    of_after = bench.running(after)
    bench.worker.kill()
    try:
        cases = {"retired-while-down": await bench.scale_down(before), "killed-while-down": bench.running(before)}
        _send(bench, cases["killed-while-down"], signal.SIGKILL)
    finally:
        bench.worker.start()
    await bench.witness(reported=True)
    await bench.scale_down(after)
    cases["retired-after-restart"] = bench.unwanted(of_after)
    cases["killed-after-restart"] = of_after - cases["retired-after-restart"]
    _send(bench, cases["killed-after-restart"], signal.SIGKILL)
    await _count_kept(bench, {name: ids for name, ids in cases.items() if ids})


async def _count_kept(bench: Bench, cases: dict[str, set[str]]) -> None:
    """Count the containers that stay in containerd. Warren learns of an exit from a status check and a heartbeat."""
    ended = {key for ids in cases.values() for key in ids}
    kept = await bench.outlasting(
        REMOVING,
        lambda: ended & containerd.container_states(bench.worker.containerd_socket).keys(),
        extra=RECONCILER_TICK,
    )
    for name, ids in cases.items():
        bench.count(name, ids, kept)


async def stop_reports(bench: Bench) -> None:
    """Retire containers, and let them exit at all times between two heartbeats. One does not, and must be killed.

    A frozen process handles the worker's SIGTERM only when it is continued.
    """
    service = await bench.create(SPREAD_STOPS + 2)
    ids = await bench.started(SPREAD_STOPS + 2, service, reported=True)
    with _frozen({bench.processes[key] for key in ids}):
        stubborn, *exiting = sorted(await bench.scale_down(service))
        await bench.pause(WORKER_POLL, STOPPING)
        for key in exiting:
            _send(bench, [key], signal.SIGCONT)
            await asyncio.sleep(HEARTBEAT / SPREAD_STOPS)
        retired = {stubborn, *exiting}
        await bench.until("containers to stop", lambda: retired.isdisjoint(bench.processes))

    def unreported() -> set[str]:
        return {key for key in retired & bench.records.keys() if bench.records[key].actual_state not in ENDED}

    missing = await bench.outlasting("waiting for reports of the stops", unreported, reported=True)
    bench.count("graceful", exiting, missing)
    bench.count("forced", [stubborn], missing)


async def early_stops(bench: Bench) -> None:
    """Retire containers while their start is held up: first in the pull, and then between creation and launch."""
    async with RegistryRelay(bench.options.image).serving() as relay:
        await _stop_while_held(bench, "pull", relay.image, _holding_answers(relay))
    if not bench.has_shown:
        await _stop_while_held(bench, "launch", bench.options.image, _holding_shims())


async def _stop_while_held(bench: Bench, stage: str, image: str, hold: Hold) -> None:
    """Scale one service down and delete another during ``hold``.

    The delete counts only if it stops a container that was running: anything else is the defect `orphans`.
    """
    control = await bench.create(1)
    of_control = await bench.started(1, control)
    async with hold as has_caught:
        scaled, deleted = await bench.create(HELD_REPLICAS, image=image), await bench.create(1, image=image)
        await bench.until(
            f"a {stage} to begin", lambda: has_caught() and len(bench.wanted(scaled, deleted)) > HELD_REPLICAS
        )
        await bench.pause(WORKER_POLL + 1, f"holding up the {stage}")
        of_deleted = bench.wanted(deleted)
        await bench.delete(deleted, control)
        of_scaled = await bench.scale_down(scaled)
        await bench.pause(HOLD, f"holding up the {stage}")
        of_scaled, of_deleted = of_scaled - bench.processes.keys(), of_deleted - bench.processes.keys()
    if not of_scaled:
        raise UndecidedError(f"no {stage} could be held up")
    await bench.started(1, scaled)
    await bench.witness()
    await bench.pause(WORKER_POLL, STOPPING)

    def cases() -> dict[str, set[str]]:
        deletes_work = of_control.isdisjoint(bench.processes)
        return {f"scaled-{stage}": of_scaled, f"deleted-{stage}": of_deleted if deletes_work else set()}

    def running() -> set[str]:
        return {key for ids in cases().values() for key in ids} & bench.unwanted(bench.processes)

    ran_on = await bench.outlasting(STOPPING, running)
    for name, ids in cases().items():
        if ids:
            bench.count(name, ids, ran_on)


@contextlib.asynccontextmanager
async def _holding_answers(relay: RegistryRelay) -> AsyncIterator[Callable[[], bool]]:
    yield lambda: relay.lookups > 0
    relay.is_open.set()


@contextlib.asynccontextmanager
async def _holding_shims() -> AsyncIterator[Callable[[], bool]]:
    """Freeze each new shim. containerd starts one when a container that has been created is to be launched."""
    old, caught = set(host.shims()), set[int]()

    async def catch() -> None:
        while True:
            for shim in set(host.shims()) - old - caught:
                host.send(shim, signal.SIGSTOP)
                caught.add(shim)
            await asyncio.sleep(SHIM_POLL)

    with _frozen(caught):
        async with in_background(catch()):
            yield lambda: bool(caught)


@contextlib.contextmanager
def _frozen(pids: Collection[int]) -> Iterator[None]:
    """Freeze the processes. Afterwards continue them, and any that were added to ``pids`` meanwhile."""
    try:
        for pid in pids:
            host.send(pid, signal.SIGSTOP)
        yield
    finally:
        for pid in pids:
            host.send(pid, signal.SIGCONT)


def _send(bench: Bench, ids: Iterable[str], number: signal.Signals) -> None:
    for key in bench.processes.keys() & ids:
        host.send(bench.processes[key], number)
