# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Runs the Raft core on the event loop, with the store as its state machine."""

from __future__ import annotations

import asyncio
import base64
import json
import random
import sys
import time
import typing as t

from ansible_collections.warren.load.plugins.module_utils.api import asyncio_compat

from .core import LEADER, Core
from .messages import AppendReply, VoteReply, decode, encode
from .network import Network, address_of

if t.TYPE_CHECKING:
    from collections.abc import Callable

    from ..store import Command, Store
    from .messages import Message

LEADERSHIP_LOST = "leadership lost while committing log"
NOT_THE_LEADER = "node is not the leader"
_BYTES_KEY = "$bytes"


class CommitError(Exception):
    """A commit failed or its outcome is unknown. The message matches that of Warren's Raft library."""


def _encode_bytes(value: t.Any) -> dict[str, str]:
    if isinstance(value, bytes):
        return {_BYTES_KEY: base64.b64encode(value).decode()}
    raise TypeError(f"{type(value).__name__} cannot be replicated")


def _decode_bytes(value: dict[str, t.Any]) -> t.Any:
    return base64.b64decode(value[_BYTES_KEY]) if value.keys() == {_BYTES_KEY} else value


_to_json = json.JSONEncoder(separators=(",", ":"), default=_encode_bytes).encode
_from_json = json.JSONDecoder(object_hook=_decode_bytes).decode


class Replica:
    """A manager's Raft replica. Create it inside the running event loop, then ``await start()``.

    ``address`` is its Raft address, and ``key`` is the cluster's shared key. If ``bootstrap`` is true, the replica
    starts a new single-member cluster; otherwise it waits for a leader to add it. ``on_applied`` is called after each
    command with the seconds that it took to apply.
    """

    def __init__(
        self,
        address: str,
        key: bytes,
        store: Store,
        *,
        bootstrap: bool,
        on_applied: Callable[[float], None] = lambda _seconds: None,
    ) -> None:
        self.address = address
        self.deaf = False  # if true, never report a leader; set by the simulated bug `no-leader`
        self.leading = asyncio.Event()  # set while this manager is the leader and accepts writes
        self._loop = asyncio.get_running_loop()
        self._store = store
        self._on_applied = on_applied
        self._network = Network(address, key, self._on_frame)
        name = self._network.name
        self._core = Core(name, [name] if bootstrap else [], self._snapshot, random.Random(), self._loop.time())
        self._pending: dict[int, asyncio.Future[None]] = {}  # uncommitted writes by log index
        self._joined = asyncio.Event()
        self._timer: asyncio.TimerHandle | None = None
        self._flush_scheduled = False
        self._closed = False

    async def start(self) -> None:
        """Start the listener and the Raft timer. Raises OSError if the port is in use."""
        try:
            await self._network.listen()
        except OSError as error:
            raise OSError(f"listen tcp {self.address}: bind: address already in use") from error
        self._on_timer()

    def close(self) -> None:
        """Shut down without notifying the other members, as if the process had exited."""
        self._closed = True
        if self._timer:
            self._timer.cancel()
        self._network.close()

    # -- timer and network events

    def _on_timer(self) -> None:
        self._timer = None
        self._core.tick(self._loop.time())
        self._flush()

    def _on_frame(self, data: bytes, answer: Callable[[bytes], None]) -> None:
        if self._closed:
            return
        sender, _newline, encoded = data.partition(b"\n")
        try:
            name, message = sender.decode(), decode(encoded)
        except ValueError:
            return  # ignore undecodable messages, which come from a manager of another version
        self._core.receive(self._loop.time(), name, message)
        self._flush(name, answer)

    def _flush_soon(self) -> None:
        """Schedule a flush for the next loop iteration, so that concurrent commands are sent in one batch."""
        if not self._flush_scheduled:
            self._flush_scheduled = True
            self._loop.call_soon(self._flush)

    def _flush(self, requester: str = "", answer: Callable[[bytes], None] | None = None) -> None:
        self._flush_scheduled = False
        if self._closed:
            return
        core = self._core
        core.replicate()
        if core.restored is not None:
            self._store.load(_from_json(core.restored.decode()))
            core.restored = None
        for index, entry in core.committed():
            if entry.kind == "command":
                self._apply(entry.data)
            self._finish(index, "")
        outbox, core.outbox = core.outbox, []
        for name, message in outbox:
            data = self._frame(message)
            if answer and name == requester and isinstance(message, (VoteReply, AppendReply)):
                answer(data)
            else:
                self._network.send(name, data)
        self._update_leadership()
        if self._timer is None or core.wake_at < self._timer.when():
            if self._timer:
                self._timer.cancel()
            self._timer = self._loop.call_at(core.wake_at, self._on_timer)

    def _frame(self, message: Message) -> bytes:
        return b"\n".join((self._network.name.encode(), encode(message)))

    def _snapshot(self) -> bytes:
        return _to_json(self._store.dump()).encode()

    def _apply(self, data: bytes) -> None:
        start = time.perf_counter()
        command: Command = _from_json(data.decode())
        try:
            self._store.apply(command)
        except Exception as error:  # one bad command must not block all later entries
            print(f"Failed to apply {command[0]}: {error}", file=sys.stderr, flush=True)
        self._on_applied(time.perf_counter() - start)

    def _update_leadership(self) -> None:
        core = self._core
        if core.ready:
            self.leading.set()
        elif core.role != LEADER:
            self.leading.clear()
            for index in list(self._pending):
                self._finish(index, LEADERSHIP_LOST)
        if core.joined:
            self._joined.set()

    # -- leadership

    @property
    def is_leader(self) -> bool:
        """Whether this manager is the leader and accepts writes."""
        return self.leading.is_set() and not self.deaf

    @property
    def leader_address(self) -> str:
        """The Raft address of the leader that this manager knows, or "" if it knows none."""
        leader = address_of(self._core.leader)
        return "" if self.deaf or (leader == self.address and not self.is_leader) else leader

    @property
    def log_index(self) -> int:
        """Index of the last committed entry."""
        return self._core.commit

    @property
    def applied_index(self) -> int:
        """Index of the last entry that this manager has applied."""
        return self._core.applied

    # -- writing

    async def commit(self, command: Command) -> None:
        """Replicate a command and wait until this manager has applied it. Raises CommitError on failure."""
        if not self.is_leader:
            raise CommitError(NOT_THE_LEADER)
        await self._wait_for_commit(self._core.propose(_to_json(command).encode()))

    async def _wait_for_commit(self, index: int) -> None:
        future = self._pending[index] = self._loop.create_future()
        self._flush_soon()
        await future

    def _finish(self, index: int, error: str) -> None:
        future = self._pending.pop(index, None)
        if future is None or future.done():
            return
        if error:
            future.set_exception(CommitError(error))
        else:
            future.set_result(None)

    # -- membership

    async def add_voter(self, address: str) -> None:
        """Add the manager at the Raft ``address`` to the cluster. Raises CommitError on failure.

        A restarted manager joins as a new member and replaces its old entry. As in Warren, a single-member cluster
        loses its quorum if it adds an address where no manager responds.
        """
        try:
            name = await self._network.find(address)
        except OSError:
            name = f"{address}#"
        for old in [member for member in self._core.members if address_of(member) == address and member != name]:
            await self._toggle_member(old)
        if name not in self._core.members:
            await self._toggle_member(name)

    async def _toggle_member(self, name: str) -> None:
        """Add the member ``name`` to the cluster, or remove it if it is already a member."""
        while self.is_leader and not self._core.may_change_members():  # noqa: ASYNC110 - no single event to wait on
            await asyncio.sleep(0.01)  # another membership change is in progress
        if not self.is_leader:
            raise CommitError(LEADERSHIP_LOST)
        await self._wait_for_commit(self._core.change_members(self._loop.time(), self._core.members ^ {name}))

    async def wait_until_joined(self, timeout: float) -> bool:
        """Wait until this manager has joined the cluster and caught up. Return False after ``timeout`` seconds."""
        try:
            async with asyncio_compat.timeout(timeout):
                await self._joined.wait()
        except TimeoutError:
            return False
        return True
