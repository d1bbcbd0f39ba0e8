# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Canaries are services without replicas, which show whether Warren keeps a write. This file has their fields and
histories, and removes them.

A canary has every field that Warren v1.6.0 returns unchanged. That leaves out the command, the volumes, the stop
timeout, the start period and the newer update options, which it drops. The health check runs a command, because v1.6.0
invents the path and the port of the other kinds.
"""

from __future__ import annotations

import asyncio
import contextlib
import functools
import random
import time
import typing as t

from ...api import call_times
from ...api.dialect import Dialect
from ...api.errors import WarrenError
from ...api.schema import message
from ...records.run_names import run_id_of_canary
from ..polling.observing import Observer
from ..polling.retries import Query, Retries
from ..workload import REPLICATED, limit_fields
from .pairings import REMOVE, SET_ENV, SET_IMAGE, Rivals
from .writer import Writer
from .writes import DELETE

if t.TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

    from ...api.cluster import Cluster
    from ..engine.reporter import Reporter
    from .fields import Fields

MAX_AT_RISK = 300  # canaries around a fault; each costs v1.6.0's scheduler a scan of all containers
NEW_IMAGE, NEW_ENV, RECREATE = "image", "env", "recreate"
VERSIONS = 3  # of a canary's image and environment, so that some updates return to an earlier one
CONCURRENT_DELETES = 8
DELETE_PASSES = 3
REMOVAL_TIMEOUT = 20.0
_EXEC = 2  # a value of HealthCheck.Type


class Script(t.NamedTuple):
    """What happens to a canary. Canaries with the same ``variant`` have equal values, except for their ports."""

    number: int
    variant: int
    changes: list[str]
    race: Rivals | None
    random: random.Random
    replicas: int = 0


def scripts(count: int, seed: int) -> Iterator[Script]:
    """Yield the scripts of a run. In the first three, every kind of change already follows every other kind."""
    source = random.Random(seed)
    first, second, third = source.sample([NEW_IMAGE, NEW_ENV, RECREATE], 3)
    openings = [[first, second, third], [third, first, third], [third, second, first]]
    for number in range(count):
        drawn = [*source.choices([NEW_IMAGE, NEW_ENV, RECREATE], k=2), source.choice([NEW_IMAGE, NEW_ENV])]
        source.shuffle(drawn)
        changes = openings.pop(0) if openings else drawn
        variant = number if number % 3 == 1 or source.random() < 0.5 else 0
        race = ((SET_IMAGE, SET_ENV), (SET_ENV, REMOVE), None, (SET_IMAGE, REMOVE))[number % 4]
        yield Script(number, variant, changes, race, random.Random(source.random()))


def value(field: str, variant: int, version: int) -> object:
    """Return a version of a canary's "image" or "env". No registry serves the image."""
    if field == NEW_IMAGE:
        return f"canary.invalid/{variant}:v{version}"
    return {"KEPT": f"n={variant}", "CHANGED": f"v{version}", ("ADDED" if version else "REMOVED"): str(variant)}


def bare_fields(name: str, variant: int = 0) -> Fields:
    return {"name": name, "image": value(NEW_IMAGE, variant, 0), "replicas": 0, "mode": REPLICATED}


def all_fields(name: str, script: Script, dialect: Dialect, *, own_cluster: bool) -> Fields:
    """Return the fields of a new canary. On a user's cluster, it claims no port and names no network."""
    variant = script.variant
    if script.replicas:  # any other field could delay or undo its deployment
        return {**bare_fields(name, variant), "replicas": script.replicas, "env": value(NEW_ENV, variant, 0)}
    fields: Fields = {
        **bare_fields(name, variant),
        **limit_fields(variant),
        "env": value(NEW_ENV, variant, 0),
        # The other strategies deploy through a second service, which the cleanup would not know.
        "deploy_strategy": ("rolling", "blue-green", "canary")[variant % 3 if own_cluster else 0],
        "update_config": {
            "parallelism": 1 + variant % 5,
            "delay_seconds": 11 + variant,
            "failure_action": ("pause", "rollback", "continue")[variant % 3],
        },
    }
    if own_cluster:
        fields["networks"] = [f"back-{variant}", f"front-{variant}"]
    if dialect is Dialect.TASKS:
        return fields
    fields["health_check"] = {
        "type": _EXEC,
        "exec": {"command": ["check", str(variant)]},
        "interval_seconds": 20 + variant,
        "timeout_seconds": 2 + variant % 9,
        "retries": 1 + variant % 4,
    }
    if own_cluster:
        fields["ports"] = [
            {
                "name": protocol,
                "container_port": 2000 + 2 * variant + position,
                "host_port": 30000 + 2 * script.number + position,
                "protocol": protocol,
                "publish_mode": (variant + position) % 2,
            }
            for position, protocol in enumerate(("tcp", "udp"))
        ]
    return fields


async def on_leader(cluster: Cluster, run_id: str, timeout: float) -> dict[str, str]:
    """Return the names of a run's canaries by id, once the leader has applied all earlier writes.

    Raises WarrenError if that has not succeeded after ``timeout`` seconds.
    """
    end = time.monotonic() + timeout

    def time_left() -> float:
        return max(0.1, end - time.monotonic())

    async def fetch() -> dict[str, str]:
        await cluster.write("DeleteService", message("DeleteServiceRequest")(id=f"barrier-{run_id}"), time_left())
        services = await Observer(cluster, leader_only=True, time_left=time_left).services()
        return {service.id: service.name for service in services if run_id_of_canary(service.name) == run_id}

    with call_times.unmeasured():
        return await Retries(Query(timeout))(fetch)


async def remove(cluster: Cluster, run_id: str, reporter: Reporter, names_by_id: Mapping[str, str]) -> bool:
    """Delete these canaries, and any others of the run. Return whether the leader lists none."""
    end, writer = time.monotonic() + REMOVAL_TIMEOUT, Writer(reporter)

    async def delete(pending: Iterator[tuple[str, str]]) -> None:
        for service_id, name in pending:
            seconds_left = end - time.monotonic()
            if seconds_left <= 0 or reporter.stopped():
                return
            call = functools.partial(cluster.write, deadline_s=seconds_left)
            if (await writer.send(call, DELETE, name, {}, service_id)).error:
                return  # the next list shows what is left

    with contextlib.suppress(WarrenError):
        for _pass in range(DELETE_PASSES):
            pending = iter(names_by_id.items())
            with call_times.unmeasured():
                await asyncio.gather(*(delete(pending) for _sender in range(CONCURRENT_DELETES)))
            names_by_id = await on_leader(cluster, run_id, end - time.monotonic())
            if not names_by_id:
                return True
    return False
