# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Keeps the replies of timed calls, undecoded and in bounded memory, to be checked after the clocks have stopped.

PRIVATE to the collection.
"""

from __future__ import annotations

import array
import dataclasses
import random
import typing as t

if t.TYPE_CHECKING:
    from ansible_collections.warren.load.plugins.module_utils.api.call import Call

MAX_BYTES = 16 << 20
MAX_REPLIES = 4000  # distinct ones; this bounds the time to decode them
RECENT = 3  # kept replies of the same length that a new one is compared with
NEW_LENGTH = 0.01  # factor on the rank of a reply of an unseen length: an empty or short list has one
FRAME = 5  # bytes in front of a gRPC message


@dataclasses.dataclass
class Reply:
    """One distinct reply to one request, and the numbers of the calls that got it. A lower ``rank`` is kept longer."""

    method: str
    request: bytes
    data: bytes
    rank: float
    calls: array.array[int] = dataclasses.field(default_factory=lambda: array.array("l"))


class Replies:
    """Equal replies are stored once, so a steady server has all of its replies checked at any rate.

    Once the distinct ones exceed the bounds, they become a random sample of the whole window.
    """

    def __init__(self) -> None:
        self.kept: list[Reply] = []
        self._recent: dict[tuple[str, bytes, int], list[Reply]] = {}
        self._bytes = 0
        self._share = 1.0  # of new distinct replies that are kept
        self._random = random.Random(0).random

    def keep(self, index: int, call: Call) -> None:
        """Record the reply to call number ``index``. It runs once a call, so the usual case is one comparison."""
        data, request = call.reply, call.request
        key = (request.method, request.message, len(data))
        recent = self._recent.get(key, ())
        for known in recent:
            if known.data == data:
                known.calls.append(index)
                return
        rank = self._random() * (1.0 if recent else NEW_LENGTH)
        if rank >= self._share:
            return
        reply = Reply(request.method, request.message[FRAME:], bytes(data), rank)
        reply.calls.append(index)
        self._recent[key] = [reply, *recent][:RECENT]
        self.add(reply)

    def add(self, reply: Reply) -> None:
        """Store a distinct reply, and thin out the sample if it has outgrown its bounds."""
        self.kept.append(reply)
        self._bytes += len(reply.data)
        if len(self.kept) > 1 and (self._bytes > MAX_BYTES or len(self.kept) > MAX_REPLIES):
            self.kept.sort(key=lambda one: one.rank / len(one.calls))
            del self.kept[(len(self.kept) + 1) // 2 :]
            self._share /= 2
            self._bytes = sum(len(one.data) for one in self.kept)
            left = set(map(id, self.kept))
            recent = {key: [one for one in ones if id(one) in left] for key, ones in self._recent.items()}
            self._recent = {key: ones for key, ones in recent.items() if ones}
