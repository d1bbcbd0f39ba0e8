# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Raft messages between managers. Each is encoded as a JSON header line followed by binary data.

Decoding cannot execute code, and only messages from authenticated managers are decoded.
"""

from __future__ import annotations

import json
import typing as t

from .log import Entry


class Vote(t.NamedTuple):
    """A request for a vote in ``term``. A ``pre_vote`` is non-binding and does not change the voter's state."""

    term: int
    pre_vote: bool
    last: int
    last_term: int


class VoteReply(t.NamedTuple):
    """The reply to a vote request."""

    term: int
    pre_vote: bool
    granted: bool


class Append(t.NamedTuple):
    """Raft's AppendEntries request, which appends ``entries`` after index ``previous``.

    A request without entries is a heartbeat. ``number`` is a sequence number that the reply echoes.
    """

    term: int
    number: int
    previous: int
    previous_term: int
    commit: int
    entries: tuple[Entry, ...] = ()


class Snapshot(t.NamedTuple):
    """A snapshot of the state at log index ``last``, sent to a member whose missing entries have been compacted."""

    term: int
    number: int
    last: int
    last_term: int
    members: tuple[str, ...]
    state: bytes


class AppendReply(t.NamedTuple):
    """The reply to an Append or a Snapshot message.

    If ``good`` is true, the follower's log matches the leader's up to index ``last``. Otherwise the leader should retry
    from index ``last``.
    """

    term: int
    number: int
    good: bool
    last: int


Request = Vote | Append | Snapshot
Reply = VoteReply | AppendReply
Message = Request | Reply
_KINDS: dict[str, type[Message]] = {kind.__name__: kind for kind in (Vote, VoteReply, Append, Snapshot, AppendReply)}


def encode(message: Message) -> bytes:
    """Encode a message as a JSON header line followed by its binary data."""
    fields: list[t.Any] = list(message)
    blobs: tuple[bytes, ...] = ()
    if isinstance(message, Append):
        fields[-1] = [(entry.term, entry.kind, len(entry.data)) for entry in message.entries]
        blobs = tuple(entry.data for entry in message.entries)
    elif isinstance(message, Snapshot):
        fields[-1] = len(message.state)
        blobs = (message.state,)
    head = json.dumps([type(message).__name__, *fields], separators=(",", ":")).encode()
    return b"".join((head, b"\n", *blobs))


def decode(data: bytes) -> Message:
    """Decode a message written by ``encode``. Raises ValueError if the data is malformed."""
    head, newline, blobs = data.partition(b"\n")
    try:
        name, *fields = json.loads(head)
        kind = _KINDS[name]
        position = 0
        if kind is Append:
            entries = []
            for term, entry_kind, size in fields.pop():
                entries.append(Entry(term, entry_kind, blobs[position : position + size]))
                position += size
            fields.append(tuple(entries))
        elif kind is Snapshot:
            position = fields.pop()
            fields[-1] = tuple(fields[-1])
            fields.append(blobs)
        if not newline or position != len(blobs):
            raise ValueError("a message of another length than it says")
        return kind(*fields)
    except (KeyError, TypeError, IndexError, RecursionError) as error:
        raise ValueError(f"not a message: {error!r}") from error
