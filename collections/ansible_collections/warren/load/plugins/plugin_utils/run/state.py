# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The state of a run, shared between Ansible tasks.

Ansible runs every task in a separate process, and steps can run in parallel. The state is therefore a folder of JSON
files on the controller, with one file per value. Ansible removes the folder when the playbook ends.
"""

from __future__ import annotations

import json
import shutil
import time
import typing as t
from collections.abc import Iterator, MutableMapping
from pathlib import Path
from urllib.parse import quote, unquote

from ansible import constants

from ...module_utils.files import write_whole
from ...module_utils.judge.model import Judgement
from ...module_utils.node.symptoms import Symptom
from ...module_utils.records.host_report import HostReport
from ...module_utils.records.measurements.endings import Ending
from ...module_utils.records.measurements.start import StartCrashRow
from ..display.columns import Line
from ..measure.bed_failures import LostHost
from ..plan.selection import PreparedScenario
from ..results.model import PlanData, RunJudgement
from ..settings.model import MonitoredProcess
from .reserve import NO_SPACE, Reserve

Result = dict[str, t.Any]
"""What a module returned."""


class Error(t.TypedDict):
    """An error recorded during a run. ``phase`` is a step id, or the name of a fixed stage such as preflight."""

    phase: str
    message: str
    host: str


class PhaseLog(t.TypedDict):
    """The duration and error of a phase, for the JUnit callback."""

    seconds: float
    error: str | None


class CheckedInputs(t.TypedDict):
    """The scenario, the settings and the checksums of the input files, as they were when the run began."""

    scenario: PreparedScenario
    settings: dict[str, object]
    digests: dict[str, str]
    explicit_defaults: t.NotRequired[list[str]]
    groups: t.NotRequired[dict[str, list[str]]]


class Identity(t.TypedDict):
    """The names under which the results of a run are published."""

    run_id: str
    scale: str
    scenario: str
    results_path: str


class MonitoringResults(t.TypedDict):
    """The results of the image pulls, samplers and profilers that were started on a host before the load.

    In each result, the key "item" identifies the image, sampler or profiler.
    """

    clock_offset: t.NotRequired[Result]  # only if the host was not inspected
    pulls: list[Result]
    samplers: list[Result]
    profilers: list[Result]


class CollectionResults(t.TypedDict):
    """The results of removing a host's leftover containers and stopping its samplers and profilers."""

    removals: list[Result]
    samplers: list[Result]
    profilers: list[Result]


class TargetedFault(t.TypedDict):
    """A fault whose target has been chosen."""

    step: str  # the key of the `faults` step
    target: str
    host: str
    notes: list[str]
    since: float  # when the fault was injected, by the controller's monotonic clock
    rows: list[Result]  # the fault's details, as returned by the `fault` module
    announced: bool  # whether the fault has been reported to the user and to the `recovery` phase


class NodeDifference(t.TypedDict):
    """One way in which a running node differs from what was asked for."""

    node: str
    what: str
    ours: bool  # whether these playbooks started the node
    kept: bool  # whether the node was meant to outlive a run
    managers: t.NotRequired[int]  # the size of its cluster with TLS, if nothing else differs


class MissingWorker(t.TypedDict):
    """Why a worker did not start."""

    reason: str
    unreachable: bool
    installed: bool  # whether its host was ready, so that the worker itself was started
    after_fault: bool  # whether it was to be restarted after a fault


class FailedStart(t.TypedDict):
    """A failure while a node was started, or while the new cluster was checked."""

    node: str  # "" if a call failed
    is_worker: bool
    symptom: Symptom | None
    code: int | None
    log: list[str]
    full_disk: t.NotRequired[bool]  # of a node that was not ready in time
    embedded_containerd: t.NotRequired[bool]  # whether the node was to run containers on its own containerd


class Trial(t.TypedDict):
    """Whether a host of the sandbox could run a container without Warren."""

    error: str | None  # the words of containerd or the kernel, or None if the container started
    obstacle: str | None  # what the machine lacks, as a sentence, if that is known


class AsyncJob(t.TypedDict):
    """A module that runs in the background: its results file, and the last profiling request forwarded for it."""

    job: str
    capture: Result | None
    _shown: t.NotRequired[Result]  # the progress that has been printed


class Written(t.TypedDict):
    """What the end of a run needs to know about the results that were written."""

    failures: dict[str, str]  # the errors that the results record
    file_notes: list[str]  # the findings about files that were not fetched or not kept
    summary: list[Line]
    printed: bool  # whether a summary of this run has been printed


class AbortCause(t.TypedDict):
    """Why a run was aborted. See abort.py."""

    disk: t.Literal["generator", "controller", ""]  # whose disk was full, if any
    failure: str
    remedy: str


class FollowedJournal(t.TypedDict):
    """What load/journal_so_far.py has kept of the journal's first ``size`` bytes."""

    size: int
    nodes: dict[str, str]
    events: list[dict[str, object]]


class FileMapping[T](MutableMapping[str, T]):
    """A mapping with one file for each key, so that processes can write different keys at the same time.

    A write that finds no space releases ``reserve``, and is tried once more.
    """

    def __init__(self, path: Path, reserve: Reserve | None = None) -> None:
        self._path, self.reserve = path, reserve

    def _file(self, key: str) -> Path:
        return self._path / f"{quote(key, safe='')}.json"

    def __getitem__(self, key: str) -> T:
        try:
            return json.loads(self._file(key).read_bytes())
        except FileNotFoundError:
            raise KeyError(key) from None

    def __setitem__(self, key: str, value: T) -> None:
        try:
            self._write(key, value)
        except OSError as error:
            if error.errno not in NO_SPACE or self.reserve is None:
                raise
            self.reserve.release()
            self._write(key, value)

    def _write(self, key: str, value: T) -> None:
        self._path.mkdir(parents=True, exist_ok=True)
        write_whole(self._file(key), json.dumps(value, default=str).encode())

    def __delitem__(self, key: str) -> None:
        self._file(key).unlink()

    def __contains__(self, key: object) -> bool:
        return self._file(str(key)).exists()

    def __iter__(self) -> Iterator[str]:
        return iter(sorted(unquote(file.stem) for file in self._path.glob("*.json")))

    def __len__(self) -> int:
        return sum(1 for _key in self)

    def append(self, value: T) -> None:
        """Add a value under a key that sorts after all earlier ones."""
        self[f"{time.monotonic_ns():020}"] = value


class Lifetime:
    """The lifetimes that a stored value can have. Each is also the name of the subfolder that holds such values."""

    CHECK, RUN, LOAD = "check", "run", "load"


class StoredValue[T]:
    """A descriptor that stores one attribute of RunState in its own file."""

    def __init__(self, lifetime: str, default: T) -> None:
        self._lifetime, self._default = lifetime, default

    def __set_name__(self, _owner: type, name: str) -> None:
        self._name = name

    def __get__(self, state: RunState, _owner: type) -> T:
        return FileMapping[T](state.folder / self._lifetime).get(self._name, self._default)

    def __set__(self, state: RunState, value: T) -> None:
        FileMapping[T](state.folder / self._lifetime, state.reserve)[self._name] = value

    def __delete__(self, state: RunState) -> None:
        """Return to the default, which needs no disk space."""
        FileMapping[T](state.folder / self._lifetime).pop(self._name, None)


class RunState:
    """The state of the playbook's current run. Every access reads or writes the files."""

    checked = StoredValue[CheckedInputs | None](Lifetime.CHECK, None)

    hosts_to_survey = StoredValue[list[str]](Lifetime.CHECK, [])
    refusal = StoredValue(Lifetime.CHECK, "")  # in check mode, why the survey would refuse the run
    replaces = StoredValue(Lifetime.CHECK, False)  # whether the running cluster is to be replaced
    replaces_kept = StoredValue(Lifetime.CHECK, False)  # whether the new cluster outlives the run, as the old one did
    kept_workers = StoredValue[list[str]](Lifetime.CHECK, [])  # the hosts whose worker needs no start
    manager_log = StoredValue[list[str]](Lifetime.CHECK, [])  # the end of the first manager's log, after a failed start
    left_running = StoredValue(Lifetime.CHECK, "")  # what to tell the user if the playbook ends early
    manager_starts = StoredValue[dict[str, int]](Lifetime.CHECK, {})

    id = StoredValue(Lifetime.RUN, "")
    begun = StoredValue(Lifetime.RUN, 0.0)  # before any node was started, by the controller's monotonic clock
    # When resuming a killed run, the results of the steps that it had already finished.
    resumed = StoredValue[dict[str, Result]](Lifetime.RUN, {})
    to_clean_up = StoredValue(Lifetime.RUN, "")  # the run's id, for as long as Ctrl-C must be followed by a cleanup
    registered = StoredValue[list[str] | None](Lifetime.RUN, None)  # the ids of the nodes, before any is started
    members = StoredValue[Result](Lifetime.RUN, {})  # see listed_hosts.members_of()
    abort_cause = StoredValue[AbortCause | None](Lifetime.RUN, None)
    hosts_to_watch = StoredValue[list[str]](Lifetime.RUN, [])
    # Computed once, so that the task of each host need not read the objectives.
    memory_limits = StoredValue[dict[str, float] | None](Lifetime.RUN, None)
    generators_to_prepare = StoredValue[list[str]](Lifetime.RUN, [])

    started = StoredValue(Lifetime.LOAD, "")  # when the run started, in ISO 8601
    preflight = StoredValue[Result](Lifetime.LOAD, {})
    plan = StoredValue[PlanData | None](Lifetime.LOAD, None)
    objectives = StoredValue[list[Result]](Lifetime.LOAD, [])  # the objectives, with the user's changes applied
    identity = StoredValue[Identity | None](Lifetime.LOAD, None)
    dropped = StoredValue[list[str]](Lifetime.LOAD, [])  # hosts that Ansible removed from the play during the steps
    compares_commands = StoredValue(Lifetime.LOAD, False)  # whether hosts have been asked to
    cleanup = StoredValue[Result](Lifetime.LOAD, {})
    # The result of the module call that unlocks the cluster. That call is made only if the cleanup did not unlock it.
    release = StoredValue[Result](Lifetime.LOAD, {})
    restores = StoredValue(Lifetime.LOAD, False)  # whether the nodes stopped by a fault will be restarted
    steady = StoredValue(Lifetime.LOAD, False)  # whether the profilers have been told that the load is steady
    nodes_down = StoredValue[list[str]](Lifetime.LOAD, [])  # those that Warren has listed as down in any step
    lost_hosts = StoredValue[list[LostHost]](Lifetime.LOAD, [])
    followed_journal = StoredValue[FollowedJournal](Lifetime.LOAD, {"size": 0, "nodes": {}, "events": []})
    profiles = StoredValue[Result](Lifetime.LOAD, {})
    further_misses = StoredValue[list[Judgement]](Lifetime.LOAD, [])  # of the runs on new clusters
    judgement = StoredValue[RunJudgement | None](Lifetime.LOAD, None)  # for the JUnit callback
    report = StoredValue[Result](Lifetime.LOAD, {})
    logs_to_keep = StoredValue[dict[str, list[MonitoredProcess]]](Lifetime.LOAD, {})  # by host
    written = StoredValue[Written | None](Lifetime.LOAD, None)

    def __init__(self, folder: Path | None = None) -> None:
        self.folder = folder or Path(constants.DEFAULT_LOCAL_TMP, "warren-load-run")
        self.phases = FileMapping[PhaseLog](self.folder / Lifetime.CHECK / "phases")

        self.builds = FileMapping[dict[str, dict[str, str]]](self.folder / Lifetime.CHECK / "builds")  # by source
        self.surveyed = FileMapping[HostReport](self.folder / Lifetime.CHECK / "surveyed")  # by host
        self.differences = FileMapping[list[NodeDifference]](self.folder / Lifetime.CHECK / "differences")  # by host
        self.running_workers = FileMapping[Result](self.folder / Lifetime.CHECK / "running-workers")  # labels by host
        self.resized_workers = FileMapping[bool](self.folder / Lifetime.CHECK / "resized-workers")  # by host
        self.registries = FileMapping[bool](self.folder / Lifetime.CHECK / "registries")  # see find_registry()
        self.firewall_obstacles = FileMapping[str](self.folder / Lifetime.CHECK / "firewall-obstacles")  # by host
        self.firewalls = FileMapping[Result](self.folder / "firewalls")  # by host; read before a run's check begins
        self.missing_workers = FileMapping[MissingWorker](self.folder / Lifetime.CHECK / "missing-workers")
        self.start_crashes = FileMapping[StartCrashRow](self.folder / Lifetime.CHECK / "start-crashes")  # by node
        self.failed_starts = FileMapping[FailedStart](self.folder / Lifetime.CHECK / "failed-starts")
        self.failed_joins = FileMapping[bool](self.folder / Lifetime.CHECK / "failed-joins")  # by manager
        self.container_trials = FileMapping[Trial](self.folder / Lifetime.CHECK / "container-trials")  # by host
        # The folders `inspected`, `fault_support`, `generators`, `watched` and `collected` have one entry per host.
        self.inspected = FileMapping[HostReport](self.folder / Lifetime.CHECK / "inspected")
        # For each host, whether each of its nodes can be the target of the fault.
        self.fault_support = FileMapping[dict[str, Result]](self.folder / Lifetime.CHECK / "fault-support")
        run = self.folder / Lifetime.RUN
        self.generators = FileMapping[str](run / "generators")  # error message (or "") by additional generator host
        self.watched = FileMapping[MonitoringResults](run / "watched")
        self.collected = FileMapping[CollectionResults](run / "collected")

        # The folders `began`, `jobs` and `records` have one entry for each step.
        load = self.folder / Lifetime.LOAD
        self.began = FileMapping[float](load / "began")  # start times, by the controller's monotonic clock
        self.jobs = FileMapping[AsyncJob](load / "jobs")  # background jobs of the modules that are still running
        self.records = FileMapping[Result](load / "records")

        self.worker_answers = FileMapping[dict[str, Result]](load / "worker-answers")  # by step, then by host
        self.worker_lines = FileMapping[list[str]](load / "worker-lines")  # what a step last printed of those
        self.faults = FileMapping[TargetedFault](load / "faults")
        self.kills = FileMapping[Result](load / "kills")  # by step, the containers that it chose
        self.container_kinds = FileMapping[dict[str, list[int]]](load / "container-kinds")  # see own_commands.py
        self.earlier_containers = FileMapping[list[str]](load / "earlier-containers")  # their ids, by node
        self.endings = FileMapping[Ending](load / "endings")  # by node, if it did not stop cleanly
        self.unkept_logs = FileMapping[str](load / "unkept-logs")  # by host, the reason
        self.errors = FileMapping[Error](load / "errors")
        self.capture_errors = FileMapping[str](load / "capture-errors")  # errors from forwarding profiling requests

        self.reserve = Reserve(run / "reserve")
        for mapping in vars(self).values():
            if isinstance(mapping, FileMapping):
                mapping.reserve = self.reserve

    def reset(self, *lifetimes: str) -> None:
        for lifetime in lifetimes:
            shutil.rmtree(self.folder / lifetime, ignore_errors=True)
