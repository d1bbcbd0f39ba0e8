# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""One cluster of a round, in a network namespace of its own. PRIVATE to the collection.

Warren has fixed ports and a fixed socket in /run, so two managers can share neither a network nor that folder.
"""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
import ctypes
import os
import shutil
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.api.channel import Security
from ansible_collections.warren.load.plugins.module_utils.api.cluster import Cluster, Manager
from ansible_collections.warren.load.plugins.module_utils.engine.recording import Recording
from ansible_collections.warren.load.plugins.module_utils.engine.reporter import Reporter
from ansible_collections.warren.load.plugins.module_utils.node import commands, process_table, supervision
from ansible_collections.warren.load.plugins.module_utils.node.sampler import data_folder, disk_and_network

from .spec import ADDRESSES, NICE, SideSpec, Start

if t.TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from ansible_collections.warren.load.plugins.module_utils.api.lean_client import LeanClient
    from ansible_collections.warren.load.plugins.module_utils.phases.messages import ServiceRecord

T = t.TypeVar("T")
TIMEOUT = 10.0  # seconds, for a call or a command
_PRIVATE_RUN = ("sh", "-c", 'mount -t tmpfs -o mode=755 tmpfs /run && exec "$@"', "sh")


class BrokeOffError(Exception):
    """Raised if a round cannot go on. The side that caused it has the reason in ``Side.error``."""


class Side:
    """A cluster, and what was measured on it. ``methods`` has the RPC of each call in ``recording``."""

    cluster: Cluster
    client: LeanClient

    def __init__(self, spec: SideSpec) -> None:
        self.spec, self.name, self.run_id = spec, spec["name"], spec["id"]
        self.error, self.pid = "", 0
        self.recording, self.methods = Recording(), list[str]()
        self.services: list[ServiceRecord] = []
        self.checked: dict[str, object] = {}  # what the checks of replies and invariants found
        work = Path("/run", self.name)
        work.mkdir()
        self.reporter = Reporter(work, "create", None)
        self._threads = concurrent.futures.ThreadPoolExecutor(2, initializer=self._enter_network)

    def break_off(self, reason: str) -> BrokeOffError:
        """Record why this side ends the round, and return the error to raise."""
        self.error = self.error or reason
        return BrokeOffError()

    @property
    def alive(self) -> bool:
        return process_table.usage(self.pid) is not None

    def cpu_seconds(self) -> float:
        return process_table.cpu_clock(self.pid) or 0.0

    def disk_bytes(self) -> dict[str, int]:
        """Return the bytes that the manager has written, and the sizes of its folder and its log, as far as known."""
        found = {}
        if (written := disk_and_network.usage(self.pid, {}).get(disk_and_network.WRITTEN)) is not None:
            found["written"] = written
        if folder := data_folder.find(self.pid, {}):
            found["folder_growth"] = data_folder.sizes(folder).total()
        with contextlib.suppress(OSError):
            found["log"] = os.path.getsize(self.spec["manager"]["log_file"])
        return found

    def inside(self, function: Callable[[], T]) -> asyncio.Future[T]:
        """Run a function in a thread that sees the manager's loopback interface."""
        return asyncio.wrap_future(self._threads.submit(function))

    def _enter_network(self) -> None:
        with open(f"/run/netns/{self.name}", "rb") as namespace:
            if ctypes.CDLL(None, use_errno=True).setns(namespace.fileno(), 0):
                raise OSError(ctypes.get_errno(), os.strerror(ctypes.get_errno()))

    def start_manager(self) -> None:
        """Create the namespace, and start the manager in it. Raises BrokeOffError."""
        name, address = self.name, ADDRESSES[self.name]
        self._run("ip", "netns", "add", name)
        self._run("ip", "link", "add", name, "up", "type", "veth", "peer", "name", "eth0", "netns", name)
        self._run("ip", "address", "add", f"{address.rpartition('.')[0]}.1/24", "dev", name)
        self._run("ip", "-n", name, "address", "add", f"{address}/24", "dev", "eth0")
        for link in ("lo", "eth0"):
            self._run("ip", "-n", name, "link", "set", link, "up")
        if copy := self.spec["copy"]:
            # Where a file lies in the page cache changes a program's speed and resident memory by a few percent.
            # A new copy in each round turns that bias into noise.
            os.makedirs(os.path.dirname(copy), exist_ok=True)
            self._run("mount", "-t", "tmpfs", "tmpfs", os.path.dirname(copy))
            shutil.copy(self.spec["binary"], copy)
        self.pid = self._start(self.spec["manager"], ("ip", "netns", "exec", name, *_PRIVATE_RUN))

    def start_workers(self) -> None:
        self._start(self.spec["workers"], ())

    async def connect(self, stack: contextlib.AsyncExitStack) -> None:
        """Open the connections, which ``stack`` closes. Raises WarrenError."""
        spec = self.spec
        security = Security(spec["tls"], spec["ca_file"] or None, spec["tls_name"])
        managers = [Manager(spec["manager"]["name"], spec["api_address"])]
        self.cluster = await stack.enter_async_context(await Cluster.connect(managers, security, spec["dialect"]))
        _name, leader = await self.cluster.leader()
        self.client = await stack.enter_async_context(leader.lean())

    def log_tail(self) -> list[str]:
        return supervision.log_tail(self.spec["manager"]["log_file"])

    def _run(self, *command: str) -> None:
        if error := commands.run(list(command), TIMEOUT)[1]:
            raise self.break_off(f"`{' '.join(command)}` failed: {error}")

    def _start(self, start: Start, enter: Sequence[str]) -> int:
        program = supervision.Program(
            start["name"],
            [*enter, *start["argv"]],
            start["pid_file"],
            start["log_file"],
            chdir=start["chdir"],
            environment=start["environment"],
            directories=start["directories"],
            unused=start["unused"],
            ready_pattern=start["ready_pattern"],
            ready_ports=start["ready_ports"],
            ready_timeout=start["ready_timeout"],
        )
        retries = start["retries"]
        while True:
            try:
                pid = supervision.start(program)[0].pid
            except supervision.SupervisionError as error:
                if error.returncode is None or not retries:
                    raise self.break_off(" ".join([str(error), *error.log_tail[-1:]])) from error
                retries -= 1
            else:
                raise_priority(pid)
                return pid


def raise_priority(pid: int) -> None:
    """Give a process's session priority over other programs. With autogrouping, nice acts only within a session."""
    with contextlib.suppress(OSError):
        Path(f"/proc/{pid}/autogroup").write_text(str(NICE), encoding="ascii")
