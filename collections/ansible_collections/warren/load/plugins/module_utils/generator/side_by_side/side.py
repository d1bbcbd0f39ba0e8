# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""One cluster of a round: its processes, the connections to it, and what was recorded on it."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
import re
import typing as t
from pathlib import Path

from ...api.channel import Security
from ...api.cluster import Cluster, Manager
from ...node.processes import identity, isolation, supervision, watched_stop
from ...node.processes.targets import Target
from ...node.rounds import namespaces
from ...node.sampler import sampler
from ...node.state import state_folder
from ...node.system import process_table
from ...records.sampling import SamplerResult
from ...records.shapes import load
from ..engine.recording import Recording
from ..engine.reporter import Reporter
from ..phases import admission

if t.TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from ...api.lean_client import LeanClient
    from ...node.processes.start_crash import StartAttempts
    from ...records.measurements.endings import WatchedStop
    from ...records.measurements.start import StartCrashRow
    from ...records.messages import ServiceRecord
    from .spec import SideSpec, Start, Tree

T = t.TypeVar("T")
TIMEOUT = 10.0  # seconds, for a call
_MAX_SAMPLING_SECONDS = 7 * 86400.0  # the sampler ends with the round's pid namespace


class BrokeOffError(Exception):
    """Raised if a round cannot go on. The side that caused it has the reason in ``Side.error``."""


class Side:
    """A cluster, and what was measured on it. ``methods`` has the RPC of each call in ``recording``.

    The journal goes to the folder ``memory``. On a disk, it would compete with the manager's writes.
    """

    cluster: Cluster
    client: LeanClient

    def __init__(self, spec: SideSpec, network: namespaces.SideNetwork, memory: Path) -> None:
        self.spec, self.name, self.run_id = spec, spec["name"], spec["id"]
        self.error, self.pid = "", 0
        self.recording, self.methods = Recording(), list[str]()
        self.services: list[ServiceRecord] = []
        self.files: dict[str, bytes] = {}  # by their path in a run's folder
        self._start_counts: StartAttempts = {"attempts": 0, "known_panics": 0}
        self._crash: StartCrashRow | None = None
        self._cpu_seconds = 0.0
        memory.mkdir()
        self.reporter = Reporter(memory, "create", None)
        self._network, self._sampler_folder = network, f"{spec['folder']}/sampler"
        self._threads = concurrent.futures.ThreadPoolExecutor(2, initializer=network.enter)

    def break_off(self, reason: str) -> BrokeOffError:
        """Record why this side aborts the round, and return the error to raise."""
        self.error = self.error or reason
        return BrokeOffError()

    def cpu_seconds(self) -> float:
        """Return the manager's CPU time so far. Once it has exited, that is the last reading."""
        self._cpu_seconds = process_table.cpu_clock(self.pid) or self._cpu_seconds
        return self._cpu_seconds

    def peak_memory(self) -> float | None:
        """Return the manager's peak RSS so far, in bytes."""
        match = re.search(r"^VmHWM:\s+(\d+) kB", process_table.read_text(f"/proc/{self.pid}/status"), re.MULTILINE)
        return 1024 * int(match[1]) if match else None

    def inside(self, function: Callable[[], T]) -> asyncio.Future[T]:
        """Run a function in a thread that sees the manager's loopback interface."""
        return asyncio.wrap_future(self._threads.submit(function))

    def start_manager(self) -> None:
        """Create the namespace, and start the manager in it. Raises BrokeOffError, or OSError if the host fails."""
        state_folder.make(self.spec["folder"])
        self._network.create()
        if binary_copy_path := self.spec["copy"]:
            # Where a file lies in the page cache changes a program's speed and resident memory by a few percent.
            # A new copy in each round turns that bias into noise.
            namespaces.copy_to_memory(self.spec["binary"], binary_copy_path)
        try:
            prefix = [*self._network.prefix, *isolation.bypass_proxy([self.spec["api_address"]])]
            self.pid = _start(self.spec["manager"], prefix, self._start_counts)
        except supervision.SupervisionError as error:
            self._crash = error.crash
            raise self.break_off(error.with_last_words()) from error

    def start_up(self, sampled: SamplerResult) -> Tree:
        """Return how the manager started. An exit before the sampler saw it counts as a crash at start-up."""
        manager, crash = self.spec["manager"], self._crash
        if self.error and self.pid and not any(row.kind == "manager" and row.ended for row in sampled.rows):
            crash = supervision.find_crash(manager["name"], manager["pid_file"], manager["log_file"])
        return {"manager_starts": self._start_counts, **({"start_crashes": [crash]} if crash else {})}

    async def admit(self) -> None:
        """Wait until the manager leads, and get a client certificate if it demands one. Raises WarrenError."""
        manager, cert_file = self.spec["manager"], self.spec["client_cert_file"]
        token_pattern = manager["ready_pattern"]
        printed_tokens = (
            re.findall(token_pattern, process_table.read_text(manager["log_file"])) if token_pattern else []
        )
        await admission.admit_own(self._open, cert_file, printed_tokens, manager["environment"]["HOME"])

    def start_workers(self) -> None:
        """Start the hollow workers, and then the sampler. It scrapes nothing, because that would delay calls."""
        manager, workers = self.spec["manager"], self.spec["workers"]
        try:
            pid = _start(workers, (), {"attempts": 0, "known_panics": 0})
        except supervision.SupervisionError as error:
            raise self.break_off(error.with_last_words()) from error
        targets = [
            Target(manager["name"], pid=self.pid, log_file=manager["log_file"]),
            Target(workers["name"], "other", pid=pid, log_file=workers["log_file"], stats_file=self.spec["stats_file"]),
        ]
        sampler.start(
            self._sampler_folder, self.run_id, targets, interval=1.0, scrape=1.0, seconds=_MAX_SAMPLING_SECONDS
        )

    def stop_sampler(self) -> SamplerResult:
        """Return the sampler's result, which is empty if the round was aborted before the sampler started."""
        return (
            load(SamplerResult, sampler.collect(self._sampler_folder, self.run_id, (None, None)))
            if Path(self._sampler_folder).is_dir()
            else SamplerResult()
        )

    async def connect(self, stack: contextlib.AsyncExitStack) -> None:
        """Open the connections, which ``stack`` closes. Raises WarrenError."""
        self.cluster = await stack.enter_async_context(await self._open())
        _name, leader = await self.cluster.leader()
        self.client = await stack.enter_async_context(leader.lean())

    def stop(self) -> WatchedStop | None:
        """Stop the cluster, and return how the manager ended, unless that was clean."""
        if workers := identity.running_record(self.spec["workers"]["pid_file"]):
            supervision.kill(workers)
        manager = self.spec["manager"]
        return watched_stop.stop(manager["pid_file"], manager["log_file"], shares_socket_path=False)

    def log_tail(self) -> list[str]:
        return supervision.log_tail(self.spec["manager"]["log_file"])

    async def _open(self) -> Cluster:
        spec = self.spec
        client_files = spec["client_cert_file"], spec["client_key_file"]
        security = Security(spec["tls"], spec["ca_file"] or None, spec["tls_name"], *client_files)
        return await Cluster.connect([Manager(spec["manager"]["name"], spec["api_address"])], security, spec["dialect"])


def _start(start: Start, prefix: Sequence[str], start_counts: StartAttempts) -> int:
    """Start a process, count the attempts in ``start_counts``, and return its pid."""
    fields: dict[str, t.Any] = {**start, "argv": [*prefix, *start["argv"]]}
    retries = fields.pop("retries")
    pid = supervision.start_retrying(supervision.SupervisedProgram(**fields), retries, start_counts)[0].pid
    namespaces.raise_priority(pid)
    return pid
