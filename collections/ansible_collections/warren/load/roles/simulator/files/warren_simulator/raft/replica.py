# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The Raft core on the event loop, with the store as its state machine."""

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
from .messages import Appended, Voted, decode, encode
from .network import Network, address_of

if t.TYPE_CHECKING:
    from collections.abc import Callable

    from ..store import Command, Store
    from .messages import Message

LEADERSHIP_LOST = "leadership lost while committing log"
NOT_THE_LEADER = "node is not the leader"
_BYTES = "$bytes"


class CommitError(Exception):
    """A command that was not committed, or perhaps was; the text is that of Warren's Raft library."""


def _from_bytes(value: t.Any) -> dict[str, str]:
    if isinstance(value, bytes):
        return {_BYTES: base64.b64encode(value).decode()}
    raise TypeError(f"{type(value).__name__} cannot be replicated")


def _to_bytes(value: dict[str, t.Any]) -> t.Any:
    return base64.b64decode(value[_BYTES]) if value.keys() == {_BYTES} else value


_dump = json.JSONEncoder(separators=(",", ":"), default=_from_bytes).encode
_load = json.JSONDecoder(object_hook=_to_bytes).decode


class Replica:
    """This manager's part of the Raft cluster; make it inside the running loop, then ``await start()``.

    ``address`` is its Raft address, ``key`` the cluster's. ``founds``: start as a cluster of one; otherwise wait until
    a leader adds this manager. ``apply_seconds`` gets the seconds that each command took to apply.
    """

    def __init__(
        self,
        address: str,
        key: bytes,
        store: Store,
        *,
        founds: bool,
        apply_seconds: Callable[[float], None] = lambda _seconds: None,
    ) -> None:
        self.address = address
        self.deaf = False  # defect no-leader
        self.leading = asyncio.Event()  # set while this manager takes writes
        self._loop = asyncio.get_running_loop()
        self._store = store
        self._apply_seconds = apply_seconds
        self._network = Network(address, key, self._on_frame)
        name = self._network.name
        self._core = Core(name, [name] if founds else [], self._state, random.Random(), self._loop.time())
        self._waiting: dict[int, asyncio.Future[None]] = {}  # by the index of the entry
        self._member = asyncio.Event()
        self._timer: asyncio.TimerHandle | None = None
        self._planned = False
        self._closed = False

    async def start(self) -> None:
        """Start listening and the timers; OSError if the port is taken."""
        try:
            await self._network.listen()
        except OSError as error:
            raise OSError(f"listen tcp {self.address}: bind: address already in use") from error
        self._on_timer()

    def close(self) -> None:
        """Leave without a word, as a process that ends does."""
        self._closed = True
        if self._timer:
            self._timer.cancel()
        self._network.close()

    # -- events: each goes to the core, and _settle carries out what follows from it

    def _on_timer(self) -> None:
        self._timer = None
        self._core.tick(self._loop.time())
        self._settle()

    def _on_frame(self, data: bytes, answer: Callable[[bytes], None]) -> None:
        if self._closed:
            return
        sender, _newline, rest = data.partition(b"\n")
        try:
            name, message = sender.decode(), decode(rest)
        except ValueError:
            return  # a manager of another version
        self._core.receive(self._loop.time(), name, message)
        self._settle(name, answer)

    def _settle_soon(self) -> None:
        """Settle after the current events, so that commands that arrive together travel together."""
        if not self._planned:
            self._planned = True
            self._loop.call_soon(self._settle)

    def _settle(self, asker: str = "", answer: Callable[[bytes], None] | None = None) -> None:
        self._planned = False
        if self._closed:
            return
        core = self._core
        core.replicate()
        if core.restored is not None:
            self._store.load(_load(core.restored.decode()))
            core.restored = None
        for index, entry in core.committed():
            if entry.kind == "command":
                self._apply(entry.data)
            self._finish(index, "")
        outbox, core.outbox = core.outbox, []
        for name, message in outbox:
            data = self._frame(message)
            if answer and name == asker and isinstance(message, (Voted, Appended)):
                answer(data)
            else:
                self._network.send(name, data)
        self._note_leadership()
        if self._timer is None or core.wake_at < self._timer.when():
            if self._timer:
                self._timer.cancel()
            self._timer = self._loop.call_at(core.wake_at, self._on_timer)

    def _frame(self, message: Message) -> bytes:
        return b"\n".join((self._network.name.encode(), encode(message)))

    def _state(self) -> bytes:
        return _dump(self._store.dump()).encode()

    def _apply(self, data: bytes) -> None:
        start = time.perf_counter()
        command: Command = _load(data.decode())
        try:
            self._store.apply(command)
        except Exception as error:  # one bad command must not stop the log for ever
            print(f"Failed to apply {command[0]}: {error}", file=sys.stderr, flush=True)
        self._apply_seconds(time.perf_counter() - start)

    def _note_leadership(self) -> None:
        core = self._core
        if core.ready:
            self.leading.set()
        elif core.role != LEADER:
            self.leading.clear()
            for index in list(self._waiting):
                self._finish(index, LEADERSHIP_LOST)
        if core.joined:
            self._member.set()

    # -- leadership

    @property
    def is_leader(self) -> bool:
        """Whether this manager takes writes."""
        return self.leading.is_set() and not self.deaf

    @property
    def leader_address(self) -> str:
        """The leader's Raft address as this manager knows it, "" without one."""
        leader = address_of(self._core.leader)
        return "" if self.deaf or (leader == self.address and not self.is_leader) else leader

    @property
    def log_index(self) -> int:
        """Index of the last committed entry."""
        return self._core.commit

    @property
    def applied_index(self) -> int:
        """Index of the last entry applied here."""
        return self._core.applied

    # -- writing

    async def commit(self, command: Command) -> None:
        """Replicate the command and return once it is applied here; CommitError says why not."""
        if not self.is_leader:
            raise CommitError(NOT_THE_LEADER)
        await self._committed(self._core.propose(_dump(command).encode()))

    async def _committed(self, index: int) -> None:
        future = self._waiting[index] = self._loop.create_future()
        self._settle_soon()
        await future

    def _finish(self, index: int, error: str) -> None:
        future = self._waiting.pop(index, None)
        if future is None or future.done():
            return
        if error:
            future.set_exception(CommitError(error))
        else:
            future.set_result(None)

    # -- members

    async def add_voter(self, address: str) -> None:
        """Add the manager at that Raft address to the cluster; CommitError if that is not possible now.

        A restarted manager is a new member, which replaces the old one. As with Warren, a cluster of one that adds an
        address where nobody answers loses its quorum.
        """
        try:
            name = await self._network.find(address)
        except OSError:
            name = f"{address}#"
        for old in [each for each in self._core.members if address_of(each) == address and each != name]:
            await self._change(old)
        if name not in self._core.members:
            await self._change(name)

    async def _change(self, name: str) -> None:
        """Add the member of that name, or remove it if there is one."""
        while self.is_leader and not self._core.may_change():  # noqa: ASYNC110 - several things end it
            await asyncio.sleep(0.01)  # another change is under way
        if not self.is_leader:
            raise CommitError(LEADERSHIP_LOST)
        await self._committed(self._core.change(self._loop.time(), self._core.members ^ {name}))

    async def joined(self, timeout: float) -> bool:
        """Wait until this manager is a member and has all earlier entries; False after ``timeout`` s."""
        try:
            async with asyncio_compat.timeout(timeout):
                await self._member.wait()
        except TimeoutError:
            return False
        return True
