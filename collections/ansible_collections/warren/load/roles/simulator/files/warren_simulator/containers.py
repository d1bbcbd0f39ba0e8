# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A worker that runs real containers in containerd's `warren` namespace: `worker start --run-containers`.

The worker behaves like Warren's:

- It pulls the image for every container, and stops a container with SIGTERM, then SIGKILL after 10 s.
- It tracks only the containers that it started. Containers from before a restart keep running, as do containers whose
  records were deleted before the next poll.
- Its containers keep running when it exits.
- It checks for exited containers every 5 s and, like v1.6.0, reports them as complete whatever their exit code.

Two of Warren's bugs can be switched on: ``left-tasks`` leaks the containerd task and shim of an exited container, and
``unnoticed-death`` keeps reporting an exited container as running.
"""

from __future__ import annotations

import asyncio
import contextlib
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api import asyncio_compat

from .hollow import COMPLETE, FAILED, MONITOR_TICK, RUNNING, Behaviour, HollowWorker

if t.TYPE_CHECKING:
    from collections.abc import Callable

SOCKET = "/run/containerd/containerd.sock"
STOP_GRACE = 10.0  # simulated seconds from SIGTERM to SIGKILL
CONNECT_TIMEOUT = 10.0  # timeout for connecting to containerd at startup, in real seconds


class CtrError(Exception):
    """A containerd operation failed. The message is the last line of ctr's error output."""


class Containerd:
    """A client for the `warren` namespace of the containerd at ``socket``. Each call runs one `ctr` process."""

    def __init__(self, socket: str = SOCKET) -> None:
        self.socket = socket
        # Spawning a process blocks the event loop, so spawn one at a time to let heartbeats be sent in between.
        self._spawning = asyncio.Lock()

    async def run_ctr(self, *arguments: str) -> str:
        """Run `ctr` with the given arguments and return its output. Raises CtrError if the command fails."""
        try:
            async with self._spawning:
                process = await asyncio.create_subprocess_exec(
                    *("ctr", "--address", self.socket, "--namespace", "warren", *arguments),
                    stdin=asyncio.subprocess.DEVNULL,
                    stdout=asyncio.subprocess.PIPE,
                    stderr=asyncio.subprocess.PIPE,
                )
        except OSError as error:
            raise CtrError(f"ctr: {error.strerror}") from error
        stdout, stderr = await process.communicate()
        if process.returncode:
            raise CtrError((stderr.decode(errors="replace").strip().splitlines() or ["no reason given"])[-1])
        return stdout.decode(errors="replace")

    async def dial(self) -> None:
        """Check that containerd responds. Raises CtrError if it does not."""
        try:
            async with asyncio_compat.timeout(CONNECT_TIMEOUT):
                await self.run_ctr("version")
        except (CtrError, TimeoutError) as error:
            raise CtrError(
                f"failed to initialize containerd runtime: failed to connect to containerd: failed to dial "
                f'"{self.socket}": {error}'
            ) from error

    async def states(self) -> dict[str, str]:
        """Return the status of each container's task, such as ``RUNNING`` or ``STOPPED``, by container id."""
        rows = [line.split() for line in (await self.run_ctr("tasks", "list")).splitlines()[1:]]
        return {row[0]: row[-1] for row in rows if row}

    async def remove(self, container_id: str) -> None:
        """Delete an exited container along with its task, shim and snapshot."""
        with contextlib.suppress(CtrError):  # ctr fails if the container's exit code was not 0
            await self.run_ctr("tasks", "delete", "--force", container_id)
        await self.run_ctr("containers", "delete", container_id)


class ContainerWorker(HollowWorker):
    """A worker that runs real containers in containerd. The stop grace period is divided by ``clock_factor``."""

    check_every = MONITOR_TICK

    def __init__(
        self,
        node_id: str,
        behaviour: Behaviour,
        containerd: Containerd,
        say: Callable[[str], None],
        clock_factor: float = 1.0,
    ) -> None:
        super().__init__(node_id, behaviour)
        self._containerd = containerd
        self._say = say
        self._clock_factor = clock_factor
        self._grace = STOP_GRACE / clock_factor
        self._tasks: set[asyncio.Task[None]] = set()

    def _start(self, container_id: str, image: str, now: float) -> None:
        self._spawn(self._run_container(container_id, image))

    def _purge(self, container_id: str, desired: str, now: float) -> None:
        # The container must still be stopped, so adopt the state that the cleanup has written and wait for Warren.
        if desired == "shutdown":
            self._stop(container_id, self.held.get(container_id), COMPLETE, now)
        else:
            self._set_state(container_id, FAILED)

    def _begin_stop(self, container_id: str, now: float) -> None:
        self._spawn(self._stop_container(container_id, now))

    def _spawn(self, coroutine: t.Coroutine[object, None, None]) -> None:
        task = asyncio.get_running_loop().create_task(coroutine)
        self._tasks.add(task)
        task.add_done_callback(self._tasks.discard)

    async def _run_container(self, container_id: str, image: str) -> None:
        step = "pull image"
        try:
            await self._containerd.run_ctr("images", "pull", "--plain-http", image)
            step = "start container"
            await self._containerd.run_ctr("run", "--detach", "--null-io", image, container_id)
        except CtrError as error:
            self._say(f"Task {container_id} failed to {step}: {error}")
            self._set_state(container_id, FAILED)
        else:
            self._say(f"Task {container_id} is running (container: {container_id})")
            self._set_state(container_id, RUNNING)

    async def _stop_container(self, container_id: str, now: float) -> None:
        clock = asyncio.get_running_loop().time
        began = clock()
        with contextlib.suppress(CtrError):  # the container may never have started
            await self._containerd.run_ctr("tasks", "kill", container_id)
            deadline = clock() + self._grace
            while (await self._containerd.states()).get(container_id) == "RUNNING":
                if clock() > deadline:
                    break
                await asyncio.sleep(self._grace / 10)
            await self._containerd.remove(container_id)
        if container_id in self.held:
            self._finish_stop(container_id, now + (clock() - began) * self._clock_factor)

    async def check(self) -> None:
        """Detect containers that have exited on their own, mark them complete and delete them."""
        if "unnoticed-death" in self.behaviour.defects:
            return
        # List the running containers first, so that one that starts during the query is not mistaken for exited.
        running = [container_id for container_id, container in self.held.items() if container.state == RUNNING]
        try:
            states = await self._containerd.states()
        except CtrError as error:
            self._say(f"Failed to get container status: {error}")
            return
        for container_id in running:
            container = self.held.get(container_id)
            if container is not None and not container.stopping and states.get(container_id) != "RUNNING":
                self._set_state(container_id, COMPLETE)
                if "left-tasks" not in self.behaviour.defects:
                    with contextlib.suppress(CtrError):
                        await self._containerd.remove(container_id)
