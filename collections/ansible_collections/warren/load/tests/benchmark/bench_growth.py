# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the memory and the CPU time of whatever lasts grow with its length.

Each workload runs on the virtual clock for its usual time and for ten times that, each time in a process of its own.
Name workloads to run only those. Linux only, because the peak memory of a process is reset through /proc.
"""

import multiprocessing
import re
import sys
import tempfile
import time
import typing as t
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.checks.container_report import MAX_IN_RESULT
from ansible_collections.warren.load.plugins.module_utils.generator.checks.whole_history import WholeHistory
from ansible_collections.warren.load.plugins.module_utils.generator.engine import loop, status
from ansible_collections.warren.load.plugins.module_utils.generator.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.generator.phases import (
    await_containers,
    cleanup,
    create,
    hold,
    latency,
    settle,
    throughput,
)
from ansible_collections.warren.load.plugins.module_utils.generator.phases.faults import probe, recovery
from ansible_collections.warren.load.plugins.module_utils.generator.phases.rollouts import scale
from ansible_collections.warren.load.plugins.module_utils.generator.polling.record_watch import watch_records
from ansible_collections.warren.load.plugins.module_utils.records.digest import first_read
from ansible_collections.warren.load.tests.benchmark import lasting_nodes
from ansible_collections.warren.load.tests.benchmark.goals import NOT_AT_HAND, holds
from ansible_collections.warren.load.tests.support.memory_warren import IMAGE
from ansible_collections.warren.load.tests.support.soaks import LastingWarren, OpenedClient
from ansible_collections.warren.load.tests.support.virtual_clock import VirtualClock

RUN_ID = "20261123-120102-4f1a"
SERVICES, REPLICAS, RATE = 50, 3, 20.0
FACTOR = 10
CPU_RATIO = 2 * FACTOR  # CPU times vary on a shared machine, and a quadratic cost gives up to FACTOR ** 2
PACKED = 400  # bytes for each replaced service in the final checks
SLACK = 2 << 20  # bytes by which the allocator alone moves a peak
CLEAR_REFS = Path("/proc/self/clear_refs")


class Workload(t.NamedTuple):
    """``prepare`` takes a folder and the seconds, and returns what is measured."""

    prepare: t.Callable[[Path, float], t.Callable[[], object]]
    seconds: float
    bytes_per_second: float = 0.0  # for its samples, and for computing their statistics at the end
    capped_bytes: float = 0.0  # for what grows only up to a limit, which the usual time does not reach


def step(warren, folder, phase, options, deadline=None, *, watching=False):
    async def main(stop):
        with Reporter(folder, phase.__name__.rpartition(".")[2], deadline, stop) as reporter:
            list(first_read(reporter.journal, WholeHistory if phase in (cleanup, settle) else None))  # as a module does
            if not watching:
                return await phase.run(warren, options, reporter)
            async with watch_records(warren, RUN_ID, reporter):
                return await phase.run(warren, options, reporter)

    return loop.run(main)


def on_load(phase, options_for, *, crash_every=0.0, stuck=False, watching=False):
    """A step on a running load. A ``stuck`` one lasts until its deadline, because new containers stay pending."""

    def prepare(folder, seconds):
        warren = LastingWarren()
        warren.starts_containers = phase is not await_containers
        step(warren, folder, create, create.Options(RUN_ID, SERVICES, REPLICAS, IMAGE))
        warren.crash_every, warren.starts_containers = crash_every, not stuck
        warren.healthy_until_written = phase is scale
        options = options_for(folder, seconds)
        return lambda: step(warren, folder, phase, options, seconds if stuck else None, watching=watching)

    return prepare


def churning(_folder, seconds):
    return hold.Options(RUN_ID, seconds, REPLICAS, IMAGE, churn=100, churn_interval=20)


def calling(_folder, seconds):
    calls = int(RATE * seconds)
    return latency.Options(RUN_ID, ["ListNodes"], window=seconds, calls=calls, rate=RATE, probes=2, probe_image=IMAGE)


def after_soak(phase, options):
    """A step after a soak with churn, which runs in another process so that it leaves no free memory behind."""

    def soak(folder, seconds):
        warren = LastingWarren()
        step(warren, folder, create, create.Options(RUN_ID, SERVICES, REPLICAS, IMAGE))
        step(warren, folder, hold, churning(folder, seconds))
        return (
            time.monotonic(),
            [record.SerializeToString() for record in warren.services.values()],
            [record.SerializeToString() for record in warren.containers.values()],
        )

    def prepare(folder, seconds):
        now, services, containers = in_child(soak, folder, seconds)
        time.sleep(now - time.monotonic())
        warren = LastingWarren()
        warren.services = {record.id: record for record in map(message("Service").FromString, services)}
        warren.containers = {record.id: record for record in map(message("Container").FromString, containers)}
        return lambda: step(warren, folder, phase, options, watching=phase is latency)

    return prepare


WORKLOADS = {
    "hold": Workload(on_load(hold, lambda _folder, seconds: hold.Options(RUN_ID, seconds, REPLICAS, IMAGE)), 600),
    "hold with churn": Workload(on_load(hold, churning), 600, 120 * SERVICES / 20),
    "hold with crashes": Workload(
        on_load(hold, lambda _folder, seconds: hold.Options(RUN_ID, seconds, REPLICAS, IMAGE), crash_every=5), 600
    ),
    "latency": Workload(on_load(latency, calling, watching=True, crash_every=5), 60, 750 * RATE),
    "throughput": Workload(
        on_load(
            throughput,
            lambda _folder, seconds: throughput.Options(
                RUN_ID, ["ListNodes"], window=1, clock_factor=50, calls=100, concurrency=1, clients=1, seconds=seconds
            ),
            watching=True,
        ),
        0.5,
        650 * 8000,
    ),
    "settle": Workload(on_load(settle, lambda _folder, seconds: settle.Options(RUN_ID, seconds)), 300),
    "probe": Workload(on_load(probe, lambda _folder, seconds: probe.Options(RUN_ID, seconds)), 60, 320 * 60),
    "recovery": Workload(
        on_load(
            recovery,
            lambda folder, _seconds: recovery.Options(RUN_ID, str(folder), steady=True),
            crash_every=1,
            stuck=True,
        ),
        60,
    ),
    "await": Workload(
        on_load(await_containers, lambda *_: await_containers.Options(RUN_ID), crash_every=1, stuck=True), 60
    ),
    "rollout": Workload(
        on_load(scale, lambda *_: scale.Options(RUN_ID, "5", interval=1), crash_every=1, stuck=True), 30
    ),
    "latency after a soak": Workload(after_soak(latency, calling(None, 1)), 600),
    "cleanup after a soak": Workload(
        after_soak(cleanup, cleanup.Options(RUN_ID, _stop_timeout=1)), 600, PACKED * SERVICES / 20
    ),
    "cleanup after a soak of real workers": Workload(
        after_soak(cleanup, cleanup.Options(RUN_ID, _stop_timeout=1, tell_containers=True)),
        600,
        PACKED * SERVICES / 20,
        600 * MAX_IN_RESULT,
    ),
    "sampler": Workload(lasting_nodes.sampling, 600),
    "summary of the samples": Workload(lasting_nodes.collecting, 600, 1400),
    "profiler": Workload(lasting_nodes.profiling_a_load, 600),
    "containerd's events": Workload(lasting_nodes.containerd_watch, 3600),
    "hollow worker": Workload(lasting_nodes.hollow_worker, 1800),
}


def in_child(function, *arguments):
    """Return what a function returns in a forked process."""
    context = multiprocessing.get_context("fork")
    receiver, sender = context.Pipe(duplex=False)
    child = context.Process(target=lambda: sender.send(function(*arguments)))
    child.start()
    sender.close()
    try:
        return receiver.recv()
    finally:
        child.join()


def resident(field):
    return 1024 * int(re.search(rf"{field}:\s+(\d+)", Path("/proc/self/status").read_text(encoding="ascii"))[1])


def cost(workload, seconds):
    """Return the CPU seconds, the bytes by which the peak exceeds the start, and the virtual seconds."""
    VirtualClock().install(patches := pytest.MonkeyPatch())
    patches.setattr(probe, "LeanClient", lambda *_address: OpenedClient(LastingWarren()))
    patches.setattr(status.Status.__init__, "__defaults__", (time.time,))
    with tempfile.TemporaryDirectory() as folder:
        run = workload.prepare(Path(folder), seconds)
        CLEAR_REFS.write_text("5", encoding="ascii")
        memory, cpu, began = resident("VmRSS"), time.process_time(), time.monotonic()
        run()
        return time.process_time() - cpu, resident("VmHWM") - memory, time.monotonic() - began


def main() -> int:
    if not CLEAR_REFS.exists():
        print("This benchmark needs Linux.")
        return NOT_AT_HAND
    outcomes = []
    for name in sys.argv[1:] or WORKLOADS:
        workload = WORKLOADS[name]
        (cpu, memory, lasted), (long_cpu, long_memory, long_lasted) = (
            in_child(cost, workload, factor * workload.seconds) for factor in (1, FACTOR)
        )
        print(f"{name}: {lasted:.0f} and {long_lasted:.0f} s, {cpu:.2f} and {long_cpu:.2f} CPU s")
        allowed = SLACK + workload.capped_bytes + workload.bytes_per_second * (FACTOR - 1) * workload.seconds
        outcomes += [
            holds("  times the CPU time", long_cpu / cpu, CPU_RATIO),
            holds("  MB more memory", (long_memory - memory) / 1e6, round(allowed / 1e6, 1)),
        ]
    return int(not all(outcomes))


if __name__ == "__main__":
    sys.exit(main())
