# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Try Warren's features as its docs describe them. This runs on the sandbox's hybrid node, to see its containers."""

from __future__ import annotations

import asyncio
import contextlib
import time
import typing as t

from ....api import call_times, features
from ....api.errors import Unimplemented, WarrenError, is_transient
from ....node.netns.model import NetnsError
from ....node.processes import identity
from ....records.figures import Figure
from ....records.measurements.features import UNTESTED, FeaturesResult
from ..worker_trials import host
from . import command_line, containers, records, traffic, updates
from .bench import Bench, Options
from .cases import Cases, UntestedError

if t.TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

    from ....api.cluster import Cluster
    from ....records.messages import ServiceRecord
    from ...engine.reporter import Reporter

PHASE = "features"
DEADLINE = 600.0


class Trial(t.NamedTuple):
    run: Callable[[Bench, Cases], Awaitable[None]]
    seconds: tuple[float, float]
    """How long it takes with the timers of v1.6.0, if the feature is broken or works."""
    needs_containers: bool = True


TRIALS = {
    features.PORTS.id: Trial(traffic.ports, (25, 50)),
    features.PROXY.id: Trial(traffic.proxy, (10, 30)),
    features.DNS.id: Trial(traffic.dns, (10, 50)),
    features.LIMITS.id: Trial(containers.limits, (5, 20)),
    features.VOLUMES.id: Trial(containers.volumes, (5, 40)),
    features.HEALTH.id: Trial(containers.health_checks, (35, 75)),
    features.RESTARTS.id: Trial(containers.restart_policies, (35, 80)),
    features.FAILED_UPDATE.id: Trial(updates.failed_update, (10, 90)),
    features.BLUE_GREEN.id: Trial(updates.blue_green, (45, 80)),
    features.RECORDS.id: Trial(records.stored_records, (0, 5), needs_containers=False),
    features.COMMAND_LINE.id: Trial(command_line.command_line, (2, 15), needs_containers=False),
    features.STOP.id: Trial(updates.stop_and_start, (15, 40)),
}


async def run(cluster: Cluster, options: Options, reporter: Reporter) -> FeaturesResult:
    """Run the trials side by side, and delete their services."""
    host.require_sandbox()
    if (node := identity.running_record(options.pid_file)) is None:
        raise ValueError("the hybrid node is not running")
    started, began = time.time(), time.monotonic()
    found = [Cases(features.FEATURES[name]) for name in options.features]
    with call_times.recording():  # the trials judge their own calls, and expect some to fail
        async with Bench(cluster, options, reporter, node.pid).watching() as bench:
            # If even a plain service misbehaves, no feature is to blame.
            control = await bench.create()
            trials = [_try(bench, cases, control) for cases in found]
            for done, trial in enumerate(asyncio.as_completed(trials), 1):
                await trial
                reporter.progress(0, 0, "", f"{done} of {len(trials)} tried", now=True)
            if len(bench.starts[control.id]) > 1:
                for cases in (cases for cases in found if TRIALS[cases.feature.id].needs_containers):
                    cases.doubt("Warren also replaced or added a container of a plain service")
            with contextlib.suppress(WarrenError):  # a crash is reported by the sampler
                await bench.delete_services()
    if reporter.stopped():
        reporter.end_early()
    rows = [row for cases in found for row in cases.rows]
    is_complete = all(row.state != UNTESTED for row in rows)
    return FeaturesResult(
        cases=rows,
        broken=Figure(value=sum(row.is_regression for row in rows), n=len(rows), complete=is_complete),
        started=started,
        duration=time.monotonic() - began,
    )


async def _try(bench: Bench, cases: Cases, control: ServiceRecord) -> None:
    trial = TRIALS[cases.feature.id]
    try:
        if trial.needs_containers:  # many first pulls of one image would hold each other up
            await bench.until("a plain container to start", lambda: bench.starts[control.id])
        await trial.run(bench, cases)
    except (UntestedError, NetnsError, OSError) as error:
        cases.untested(str(error).rstrip("."))
    except WarrenError as error:
        if is_transient(error) or isinstance(error, Unimplemented):
            cases.untested(f"a call failed with {error}")
        else:
            cases.require("Warren accepts the trial's calls", f"a valid call failed with {error}")
