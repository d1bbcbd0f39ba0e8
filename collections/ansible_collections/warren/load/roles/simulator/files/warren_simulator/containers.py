# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A worker whose containers run, in containerd's namespace `warren`: `worker start --run-containers`.

It has the habits of Warren's own (facts/warren.md 4.4 and 12):

- It pulls the image for every container, and ends one with SIGTERM, 10 s, SIGKILL.
- It knows only the containers that it started itself. Those of an earlier start run on, and so do those whose records
  were deleted before it looked.
- When it ends, its containers run on.
- Every 5 s it looks which have ended, and reports them complete, whatever their exit code (as v1.6.0).

What is wrong with Warren's on top of that is a defect: ``left-tasks`` leaves the task and the shim of a container that
has ended, ``unnoticed-death`` goes on reporting it as running.
"""

from __future__ import annotations

import asyncio
import contextlib
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api import asyncio_compat

from .hollow import COMPLETE, FAILED, RUNNING, Behaviour, Held, HollowWorker

if t.TYPE_CHECKING:
    from collections.abc import Callable

SOCKET = "/run/containerd/containerd.sock"
STATUS_CHECK = 5.0  # clock seconds, as the next
STOP_GRACE = 10.0
DIAL = 10.0  # real seconds for containerd to answer at the start


class RuntimeTrouble(Exception):
    """What containerd did not do; str() is its last word on it."""


class Containerd:
    """Warren's namespace of the containerd at ``socket``, by `ctr`: one process a call."""

    def __init__(self, socket: str = SOCKET) -> None:
        self.socket = socket

    async def ask(self, *words: str) -> str:
        """What ctr prints; raises RuntimeTrouble."""
        try:
            process = await asyncio.create_subprocess_exec(
                *("ctr", "--address", self.socket, "--namespace", "warren", *words),
                stdin=asyncio.subprocess.DEVNULL,
                stdout=asyncio.subprocess.PIPE,
                stderr=asyncio.subprocess.PIPE,
            )
        except OSError as error:
            raise RuntimeTrouble(f"ctr: {error.strerror}") from error
        said, complaint = await process.communicate()
        if process.returncode:
            raise RuntimeTrouble((complaint.decode(errors="replace").strip().splitlines() or ["no reason given"])[-1])
        return said.decode(errors="replace")

    async def dial(self) -> None:
        """See that it answers."""
        try:
            async with asyncio_compat.timeout(DIAL):
                await self.ask("version")
        except (RuntimeTrouble, TimeoutError) as error:
            raise RuntimeTrouble(
                f"failed to initialize containerd runtime: failed to connect to containerd: failed to dial "
                f'"{self.socket}": {error}'
            ) from error

    async def states(self) -> dict[str, str]:
        """``RUNNING``, ``STOPPED`` and the like, by container."""
        rows = [line.split() for line in (await self.ask("tasks", "list")).splitlines()[1:]]
        return {row[0]: row[-1] for row in rows if row}

    async def remove(self, container_id: str) -> None:
        """Delete a container that has ended, with its task, shim and snapshot."""
        with contextlib.suppress(RuntimeTrouble):  # ctr fails where the container did
            await self.ask("tasks", "delete", "--force", container_id)
        await self.ask("containers", "delete", container_id)


class ContainerWorker(HollowWorker):
    """Does in containerd what a hollow worker only says. ``clock_factor`` divides the time that a stop takes."""

    check_every = STATUS_CHECK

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
        self._grace = STOP_GRACE / clock_factor
        self._work: set[asyncio.Task[None]] = set()

    def _start(self, container_id: str, image: str, now: float) -> None:
        self._do(self._execute(container_id, image))

    def _stop(self, container_id: str, held: Held | None, actual: str, now: float) -> None:
        if held is not None and not held.stopping:
            held.stopping = True
            self._do(self._end(container_id))

    def _do(self, work: t.Coroutine[t.Any, t.Any, None]) -> None:
        task = asyncio.get_running_loop().create_task(work)
        self._work.add(task)
        task.add_done_callback(self._work.discard)

    async def _execute(self, container_id: str, image: str) -> None:
        step = "pull image"
        try:
            await self._containerd.ask("images", "pull", "--plain-http", image)
            step = "start container"
            await self._containerd.ask("run", "--detach", "--null-io", image, container_id)
        except RuntimeTrouble as error:
            self._say(f"Task {container_id} failed to {step}: {error}")
            self._become(container_id, FAILED)
        else:
            self._say(f"Task {container_id} is running (container: {container_id})")
            self._become(container_id, RUNNING)

    async def _end(self, container_id: str) -> None:
        with contextlib.suppress(RuntimeTrouble):  # it never ran
            await self._containerd.ask("tasks", "kill", container_id)
            end = asyncio.get_running_loop().time() + self._grace
            while (await self._containerd.states()).get(container_id) == "RUNNING":
                if asyncio.get_running_loop().time() > end:
                    break
                await asyncio.sleep(self._grace / 10)
            await self._containerd.remove(container_id)
        self._hold(container_id, Held(COMPLETE, stopped=True))

    def _become(self, container_id: str, state: str) -> None:
        """Remember a new state, unless it has been stopped or its record is gone."""
        held = self.held.get(container_id)
        if held is not None and not held.stopped:
            self._hold(container_id, Held(state, held.image, stopping=held.stopping))

    async def check(self) -> None:
        """See which containers have ended by themselves."""
        if "unnoticed-death" in self.behaviour.defects:
            return
        # One that starts while containerd is asked is not in its answer.
        ran = [container_id for container_id, held in self.held.items() if held.state == RUNNING]
        try:
            states = await self._containerd.states()
        except RuntimeTrouble as error:
            self._say(f"Failed to get container status: {error}")
            return
        for container_id in ran:
            held = self.held.get(container_id)
            if held is not None and not held.stopping and states.get(container_id) != "RUNNING":
                self._become(container_id, COMPLETE)
                if "left-tasks" not in self.behaviour.defects:
                    with contextlib.suppress(RuntimeTrouble):
                        await self._containerd.remove(container_id)
