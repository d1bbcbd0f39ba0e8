# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The trials of what a service's settings do to its containers."""

from __future__ import annotations

import asyncio
import errno
import http
import math
import signal
import time
import typing as t
from pathlib import Path

from ....api.timers import HEARTBEAT, RECONCILER_TICK, SCHEDULER_TICK, WORKER_POLL
from ....node.system import cgroup_limits, process_table
from ....text.units import all_of, number
from ...workload import GLOBAL, REPLICATED
from ..worker_trials import host
from . import network, records
from .bench import TIME_TO_ACT
from .cases import Cases, UntestedError

if t.TYPE_CHECKING:
    from collections.abc import Collection, Mapping

    from ....records.messages import ServiceRecord
    from .bench import Bench

CPU_SHARES, MEMORY = 256, 64 << 20  # Warren takes 1024 shares for a limit of one CPU
MOUNT_POINT, KEPT_FILE = "/data", "kept"
HEALTH_PORT, SICK_FILE, CHECK_INTERVAL, CHECK_RETRIES = 84, "/sick", 2, 3
CHECKS: dict[str, dict[str, object]] = {
    "exec": {"type": "EXEC", "exec": {"command": ["/bin/sh", "-c", f"test ! -e {SICK_FILE}"]}},
    "HTTP": {"type": "HTTP", "http": {"path": network.PATH, "port": HEALTH_PORT}},
    "TCP": {"type": "TCP", "tcp": {"port": HEALTH_PORT}},
}
# By how much two containers that end together can differ in when they are replaced.
REPLACEMENT_SPREAD = HEARTBEAT + SCHEDULER_TICK + WORKER_POLL


async def limits(bench: Bench, cases: Cases) -> None:
    if missing := cgroup_limits.missing_controllers():
        raise UntestedError(f"this machine has no cgroup controller for {all_of(missing)}")
    resources = {"cpu_shares": CPU_SHARES, "memory_bytes": MEMORY}
    services = {mode: await bench.create(mode=mode, resources=resources) for mode in (REPLICATED, GLOBAL)}
    for mode, service in services.items():
        pid = min((await bench.started(service)).values())
        quota = cgroup_limits.cpu_quota(pid)
        memory = min((limit.total for limit in cgroup_limits.memory_limits(pid)), default=math.inf)
        if process_table.start_time(pid) is None:
            raise UntestedError("its container ended")
        found = "no CPU quota" if quota is None else f"a quota of {number(quota)} CPUs"
        failure = f"the cgroup of a {mode} container with a limit of {number(CPU_SHARES / 1024)} CPUs has {found}"
        is_right = quota is not None and math.isclose(quota, CPU_SHARES / 1024, rel_tol=0.01)
        cases.known(f"A {mode} container has its CPU limit", "" if is_right else failure)
        found = "no memory limit" if memory >= 1 << 60 else f"one of {number(memory / 2**20)} MB"
        failure = f"the cgroup of a {mode} container with a limit of {MEMORY >> 20} MB has {found}"
        cases.known(f"A {mode} container has its memory limit", "" if memory == MEMORY else failure)


def _inside(pid: int, path: str) -> Path:
    return Path(f"/proc/{pid}/root{path}")


def _write_error(pid: int, name: str) -> OSError | None:
    try:
        _inside(pid, f"{MOUNT_POINT}/{name}").touch()
    except OSError as error:
        return error
    return None


async def volumes(bench: Bench, cases: Cases) -> None:
    """A replicated service writes to a volume, and a global one reads it. Both then get new containers."""
    mount = {"source": "mounted", "target": MOUNT_POINT}
    await records.needed(bench, records.VOLUME, mount["source"], {"driver": "local"})
    services = [
        await bench.create(volumes=[mount]),
        await bench.create(mode=GLOBAL, volumes=[mount | {"read_only": True}]),
    ]
    writer, reader = pids = [min((await bench.started(service)).values()) for service in services]
    for pid, kind in zip(pids, ("writable", "read-only"), strict=True):
        mount_points = [line.split()[4] for line in process_table.read_text(f"/proc/{pid}/mountinfo").splitlines()]
        if not mount_points:
            raise UntestedError("its container ended")
        failure = f"a container with a {kind} volume has no mount at its target"
        if not cases.known(f"A {kind} volume is mounted", "" if MOUNT_POINT in mount_points else failure):
            return
    error = _write_error(writer, KEPT_FILE)
    if not cases.known("A volume can be written", f"a write to a volume failed ({error.strerror})" if error else ""):
        return
    error = _write_error(reader, "forbidden")
    is_read_only = error is not None and error.errno == errno.EROFS
    cases.known("A read-only volume cannot be written", "" if is_read_only else "a read-only volume is writable")
    for pid in pids:
        host.send(pid, signal.SIGKILL)
    new_pids = [min((await bench.started(service, other_than=pids)).values()) for service in services]
    is_kept = all(_inside(pid, f"{MOUNT_POINT}/{KEPT_FILE}").exists() for pid in new_pids)
    failure = "a file that one container wrote to a volume was missing in later ones"
    cases.known("A volume's data outlives its containers", "" if is_kept else failure)


async def health_checks(bench: Bench, cases: Cases) -> None:
    by_kind = {kind: Cases(cases.feature) for kind in CHECKS}
    trials = (_health_check(bench, own_cases, kind) for kind, own_cases in by_kind.items())
    errors = await asyncio.gather(*trials, return_exceptions=True)
    cases.rows += [row for own_cases in by_kind.values() for row in own_cases.rows]
    for error in filter(None, errors):
        raise error


async def _health_check(bench: Bench, cases: Cases, kind: str) -> None:
    """Of two healthy replicas, one begins to fail its check."""
    timing = {"interval_seconds": CHECK_INTERVAL, "timeout_seconds": CHECK_INTERVAL, "retries": CHECK_RETRIES}
    service = await bench.create(2, serves=HEALTH_PORT, health_check=CHECKS[kind] | timing)
    await bench.until("containers to start", lambda: len(bench.running(service)) >= 2)
    (sick, sick_pid), (healthy, healthy_pid), *_others = bench.running(service).items()
    await bench.within(TIME_TO_ACT, lambda: sick in bench.reported(service) or sick not in bench.running(service))
    await bench.pause(HEARTBEAT + CHECK_INTERVAL)  # until both have passed a check
    began = last_listed = time.monotonic()

    def is_kept(key: str, pid: int) -> bool:
        return bench.reported(service).get(key) == pid

    def is_noticed() -> bool:
        """A mark that the next heartbeat removes does not count."""
        nonlocal last_listed
        last_listed = time.monotonic() if is_kept(sick, sick_pid) else last_listed
        return time.monotonic() - last_listed > HEARTBEAT + 1

    lost = None if is_kept(sick, sick_pid) else sick
    if not lost:
        _make_sick(bench, kind, sick)
        noticed = await bench.eventually(CHECK_INTERVAL * CHECK_RETRIES + RECONCILER_TICK + 2 * HEARTBEAT, is_noticed)
        failure = f"a container was still listed as running {time.monotonic() - began:.0f} s after its {kind} check"
        cases.known(f"A failing {kind} check is noticed", "" if noticed else f"{failure} began to fail")
        lost = None if is_kept(healthy, healthy_pid) else healthy
    if lost and kind != "exec" and bench.longest_gap > CHECK_INTERVAL * (CHECK_RETRIES - 1):
        raise UntestedError("this machine was too busy to answer the health checks in time")
    error = bench.records[lost].error if lost in bench.records else ""
    failure = f"a healthy container with {'an' if kind != 'TCP' else 'a'} {kind} check was replaced or marked"
    failure += f" ({error})" if error else ""
    cases.require(f"A passing {kind} check keeps its container", failure if lost else "", shows=cases.feature.defect)


def _make_sick(bench: Bench, kind: str, container: str) -> None:
    if kind == "exec":
        _inside(bench.processes[container], SICK_FILE).touch()
    elif container not in bench.servers:
        raise UntestedError("its containers share a network, so that no server could answer for only one")
    elif kind == "HTTP":
        bench.servers[container].status = http.HTTPStatus.SERVICE_UNAVAILABLE
    else:
        bench.servers[container].tcp.close()


class _Policy(t.NamedTuple):
    condition: str
    ended_by: signal.Signals
    """The image exits with 0 on SIGTERM."""
    restarts: bool
    mode: str = REPLICATED

    @property
    def case(self) -> str:
        ending = "an exit with code 0" if self.ended_by == signal.SIGTERM else "a kill"
        return f"a {self.mode} container with the policy `{self.condition}` after {ending}"


POLICIES = (
    _Policy("none", signal.SIGKILL, restarts=False),
    _Policy("none", signal.SIGTERM, restarts=False, mode=GLOBAL),
    _Policy("on-failure", signal.SIGTERM, restarts=False),
    _Policy("on-failure", signal.SIGKILL, restarts=True),
    _Policy("any", signal.SIGTERM, restarts=True),
)


async def restart_policies(bench: Bench, cases: Cases) -> None:
    """A container without a policy ends together with the others. It shows how long a restart takes."""
    control = await bench.create()
    limited = await bench.create(restart_policy={"condition": "on-failure", "max_attempts": 1})
    services = {
        policy: await bench.create(mode=policy.mode, restart_policy={"condition": policy.condition})
        for policy in POLICIES
    }
    for service in (control, limited, *services.values()):
        await bench.started(service)
    signals = {service.id: policy.ended_by for policy, service in services.items()} | {limited.id: signal.SIGKILL}
    expected = {limited.id, *(service.id for policy, service in services.items() if policy.restarts)}
    restarted = await _restarted(bench, control, signals, expected)
    for policy, service in services.items():
        is_right = (service.id in restarted) == policy.restarts
        if policy.restarts:
            failure = "" if is_right else f"Warren did not restart {policy.case}"
            cases.require(f"Warren restarts {policy.case}", failure, shows=cases.feature.defect)
        else:
            failure = "" if is_right else f"Warren restarted {policy.case}"
            cases.known(f"Warren does not restart {policy.case}", failure)
    failure = "Warren did not restart a container with `max_attempts: 1`"
    if limited.id in restarted:
        for service in (control, limited):
            await bench.started(service)
        is_over = await _restarted(bench, control, {limited.id: signal.SIGKILL}, set())
        failure = "Warren restarted a container with `max_attempts: 1` twice" if is_over else ""
    cases.known("Warren restarts a container at most `max_attempts` times", failure)


async def _restarted(
    bench: Bench, control: ServiceRecord, signals: Mapping[str, signal.Signals], expected: Collection[str]
) -> set[str]:
    """End the containers of the control and of the services in ``signals``. Return the services that get a new one."""
    signals = {**signals, control.id: signal.SIGKILL}
    before = {key: len(bench.starts[key]) for key in signals}
    for key, pid in bench.running().items():
        if ending := signals.get(bench.records[key].service_id):
            host.send(pid, ending)

    def restarted() -> set[str]:
        return {key for key in signals if len(bench.starts[key]) > before[key]}

    await bench.until("the replacement of a container without a policy", lambda: control.id in restarted())
    await bench.within(TIME_TO_ACT, lambda: restarted().issuperset(expected))
    await bench.within(REPLACEMENT_SPREAD, lambda: len(restarted()) == len(signals))
    return restarted() - {control.id}
