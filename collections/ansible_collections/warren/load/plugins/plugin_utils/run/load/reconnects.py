# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The stage of the step `reconnects`: time the attempts of a worker whose manager is dead.

A worker of the sandbox has a network namespace to itself, so the kernel's count of failed connections there is its own.
"""

from __future__ import annotations

import time
from collections.abc import Callable

from ....module_utils.api.timers import LONG_BACK_OFF
from ....module_utils.node.netns import model
from ....module_utils.node.system import process_table
from ....module_utils.records.measurements.provoked import ReconnectsResult
from ....module_utils.text.units import pluralize
from ...phases.reconnects import WATCH_SECONDS
from ...phases.step import Step
from .. import abort
from ..run import Run
from ..stage_host import StageError, StageHost

POLL_INTERVAL = 0.5


def watch(run: Run, host: StageHost, step: Step) -> None:
    """Record the step's measurements. Raises StageError."""
    worker, sandbox = run.settings["worker_hosts"][0], run.settings["_network"]
    network = model.read(sandbox["directory"], sandbox["name"])

    def count() -> int:
        failures = process_table.failed_connections(network.hosts[worker].pid) if network else None
        if failures is None:
            raise StageError(f"The connections of {worker} cannot be counted, because its namespace is gone.")
        return failures

    host.say(f"{step['id']:<10} watching {worker} for up to {WATCH_SECONDS:.0f} s")
    with run.phase(step["id"]):
        result = time_attempts(count, lambda seconds: abort.sleep(run, host, seconds)) | ReconnectsResult(worker=worker)
    host.say(f"{step['id']:<10} {pluralize(result.attempts or 0, 'attempt')}, longest wait {result.longest_wait} s")
    run.state.records[step["key"]] = {"measurements": result}


def time_attempts(count: Callable[[], int], sleep: Callable[[float], None]) -> ReconnectsResult:
    """Poll the ``count`` of failed connections until it has both risen and stood still for LONG_BACK_OFF."""
    first = last = count()
    began = changed_by = time.monotonic()
    longest_wait = 0.0
    while (last == first or longest_wait < LONG_BACK_OFF) and time.monotonic() - began < WATCH_SECONDS:
        sleep(POLL_INTERVAL)
        asked = time.monotonic()
        current = count()
        if current == last:
            longest_wait = max(longest_wait, asked - changed_by)
        else:
            last, changed_by = current, time.monotonic()
    duration = time.monotonic() - began
    return ReconnectsResult(attempts=last - first, longest_wait=round(longest_wait, 1), duration=round(duration, 1))
