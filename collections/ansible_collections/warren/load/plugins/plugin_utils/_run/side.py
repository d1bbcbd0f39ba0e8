# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Run one side of a side-by-side comparison: all stages of a load test, in one task. PRIVATE to the collection.

The task runs in its own Linux namespaces, and starts each step at the same time as the other side.
"""

from __future__ import annotations

import contextlib
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.engine.turns import POLL_INTERVAL, Turns
from ansible_collections.warren.load.plugins.module_utils.node import identity, programs, state_folder, supervision
from ansible_collections.warren.load.plugins.module_utils.node.profiler.profiling import LOAD_STARTED_FILE
from ansible_collections.warren.load.plugins.plugin_utils._phases.latency import Latency

from . import check, cleanup, cluster_lookup, conclude, prepare, side_nodes, steps, watch
from .direct_host import DirectHost
from .host import Host, StageError
from .run import Run
from .variables import Variables

if t.TYPE_CHECKING:
    from collections.abc import Iterator

    from ansible_collections.warren.load.plugins.plugin_utils._phases.step import Step

_START_ERRORS = (programs.ProgramError, supervision.SupervisionError, state_folder.StateFolderError, OSError)


def run_side(initial_run: Run, task_host: Host) -> None:
    """Start a cluster, run the load test in alternation with the other side, and write the results.

    Raises StageError if the run does not pass.
    """
    host = DirectHost(task_host, initial_run.settings["python"])
    turns = Turns(**initial_run.variables.get("load_turns"), pid_file=side_nodes.manager_pid_file(initial_run.settings))
    check.check(initial_run, host)
    check.begin(_refresh_run(initial_run), host)
    run = _start_nodes(initial_run, host)
    with _recording_errors(run):
        if not run.variables.get("load_bring_up_trouble"):
            watch.inspect(run, host)
            watch.watch(run, host, run.host)
        prepare.prepare(run, host)
        run = _refresh_run(run)
        _run_steps(run, host, turns)
    if run.errors:
        turns.leave()
    _wait_for_other_side(turns, host, cleanup.JOB)
    with _recording_errors(run):
        cleanup.clean_up(run, host)
    turns.leave()
    for name in watch.uncollected_hosts(run):
        watch.collect(run, host, name)
    conclude.conclude(run, host)
    if (verdict := conclude.verdict(run))["fails"]:
        raise StageError(verdict["reason"])


def _refresh_run(run: Run, **changes: object) -> Run:
    """Return a new Run with recomputed settings, because a Run caches its values for the duration of a stage."""
    raw, templar, loader = run.variables.context
    # Skip latency calibration: it would disturb the other side, and both generators have the same overhead anyway.
    settings = {**cluster_lookup.derive(raw, templar, loader), "latency_calibration": 0.0}
    return Run(Variables({**raw, "load_cluster": settings, **changes}, templar, loader), run.state)


def _start_nodes(run: Run, host: Host) -> Run:
    """Start the cluster's nodes, and return a Run whose settings include them.

    A startup error is not raised. It is stored in the Run, and the `prepare` stage reports it.
    """
    try:
        side_nodes.start_manager(run.settings)
        run = _refresh_run(run)
        side_nodes.start_workers(run.settings)
    except _START_ERRORS as error:
        for line in getattr(error, "log_tail", ()):
            host.say(line)
        return _refresh_run(run, load_bring_up_trouble=str(error))
    return run


def _run_steps(run: Run, host: Host, turns: Turns) -> None:
    if run.errors:
        return
    state_folder.make(run.work_dir)
    turns.save(Path(run.work_dir))
    run.state.steady = True  # take no second CPU profile: the first one already covers the measured calls
    for step in steps.steps_for_host(run):
        _wait_for_other_side(turns, host, step["key"])
        if identity.running_record(turns.pid_file) is None:
            for line in supervision.log_tail(str(Path(turns.pid_file).with_name("log"))):
                host.say(line)
            raise StageError(f"{run.settings['manager_hosts'][0]} ended before step {step['id']}.", phase=step["id"])
        _start_cpu_profile(run, host, step)
        steps.start(run, host, step)


def _start_cpu_profile(run: Run, host: Host, step: Step) -> None:
    if step["phase"] == Latency.name:
        for profiler in watch.profilers_to_signal(run):
            host.append(f"{profiler['dir']}/{LOAD_STARTED_FILE}", "")


def _wait_for_other_side(turns: Turns, host: Host, point: str) -> None:
    """Wait until the other run of a side-by-side comparison reaches the synchronization point ``point``, or exits.

    No timeout is needed, because each step of that run has a deadline.
    """
    turns.arrive(point)
    while turns.other_is_pending(point):
        host.sleep(5 * POLL_INTERVAL)


@contextlib.contextmanager
def _recording_errors(run: Run) -> Iterator[None]:
    try:
        yield
    except StageError as error:
        run.fail(error.phase, str(error))
