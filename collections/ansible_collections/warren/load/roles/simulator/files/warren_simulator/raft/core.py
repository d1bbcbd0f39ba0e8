# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The Raft algorithm as a pure state machine: events go in, and messages and committed entries come out.

The implementation follows Ongaro's dissertation (2014), with pre-votes (9.6), single-server membership changes (4.1)
and voters that ignore candidates while they have a live leader (4.2.3).

Nothing is persisted. A restarted manager has lost its votes and its log, so it must not reuse its old identity: each
process joins as a new member with a new name.
"""

from __future__ import annotations

import dataclasses
import json
import math
import typing as t

from .log import Entry, Log
from .messages import Append, AppendReply, Message, Snapshot, Vote, VoteReply

if t.TYPE_CHECKING:
    import random
    from collections.abc import Callable, Iterable

FOLLOWER, CANDIDATE, LEADER = "follower", "candidate", "leader"

# The Raft timeouts below are in seconds, and are longer than Warren's 0.5 to 1 s.
# Shorter timeouts would expire needlessly when the simulator shares two cores with the load generator.
HEARTBEAT = 0.1
ELECTION_TIMEOUT = (1.0, 1.6)  # (min, max) seconds without a leader before a follower starts an election
ELECTION_RETRY = (0.1, 0.4)  # (min, max) seconds before a candidate without a majority retries
# A member rejects vote requests for this many seconds after it hears from a leader.
LEADER_STICKINESS = ELECTION_TIMEOUT[0] - 2 * HEARTBEAT
LEASE = 1.5  # a leader steps down if it has not heard from a majority for this many seconds

MAX_APPEND_BYTES = 1 << 20  # maximum bytes of entries per message; a larger entry is sent alone
MAX_LOG_ENTRIES = 4000  # maximum log entries before the older half is compacted; lagging members then get a snapshot
MAX_LOG_BYTES = 32 << 20  # maximum bytes of data in the log before it is compacted


@dataclasses.dataclass
class _Peer:
    """The leader's replication state for one follower.

    ``awaited`` is the sequence number of the message that the follower has not yet answered, or 0 if there is none.
    ``next`` is the index of the next entry to send, and ``match`` that of the last entry that the follower is known to
    have. ``heard`` is the time of its last reply.
    """

    next: int
    heard: float
    match: int = 0
    awaited: int = 0


class Core:
    """The Raft state machine of one member.

    ``members`` lists the members of a new cluster, and is empty for a member that will join an existing cluster.
    ``state`` is a callback that returns a snapshot of the application state, with all entries from committed()
    applied. Times are monotonic seconds. After each event, the caller must send the (recipient, message) pairs in
    ``outbox``.
    """

    def __init__(
        self, name: str, members: Iterable[str], state: Callable[[], bytes], rng: random.Random, now: float
    ) -> None:
        self.name = name
        self.role = FOLLOWER
        self.term = 0
        self.leader = ""
        self.log = Log()
        self.commit = 0
        self.applied = 0
        self.members = frozenset(members)
        self.outbox: list[tuple[str, Message]] = []
        self.restored: bytes | None = None  # a snapshot that the caller must load before calling committed()
        self._take_snapshot = state
        self._random = rng
        self._applied_members = self.members  # the membership as of the last applied entry
        self._voted_for = ""
        self._votes: set[str] = set()
        self._pre_vote = False
        self._leader_heard_at = -math.inf  # when the last message from a leader arrived
        self._peers: dict[str, _Peer] = {}
        self._message_number = 0
        self.wake_at = now if self.members == {name} else now + rng.uniform(*ELECTION_TIMEOUT)

    @property
    def ready(self) -> bool:
        """Whether this member is the leader and has applied every entry committed before its term."""
        return self.role == LEADER and self.log.term(self.applied) == self.term

    @property
    def joined(self) -> bool:
        """Whether this member has applied the log entry that added it to the cluster."""
        return self.name in self._applied_members

    # -- timer, message and write events

    def tick(self, now: float) -> None:
        """Handle the timer: send heartbeats, step down or start an election. Call this method at ``wake_at``."""
        if now < self.wake_at:
            return
        if self.role == LEADER:
            if not self._has_majority([name for name, peer in self._peers.items() if now - peer.heard < LEASE]):
                self._follow(self.term, "", now)
                return
            self.wake_at = now + HEARTBEAT
            for name, peer in self._peers.items():
                self._send(name, peer, heartbeat=True)
        elif self.name in self.members:
            self._campaign(now, pre_vote=True)
        else:
            self.wake_at = now + ELECTION_TIMEOUT[1]

    def receive(self, now: float, sender: str, message: Message) -> None:
        """Handle a message from ``sender``."""
        if isinstance(message, Vote):
            self._on_vote(now, sender, message)
        elif isinstance(message, VoteReply):
            self._on_vote_reply(now, sender, message)
        elif isinstance(message, AppendReply):
            self._on_append_reply(now, sender, message)
        elif message.term < self.term:
            self.outbox.append((sender, AppendReply(self.term, message.number, False, self.commit)))
        else:
            self._follow(message.term, sender, now)
            self._leader_heard_at = now
            matches, last_index = (
                self._append_entries(message) if isinstance(message, Append) else self._install_snapshot(message)
            )
            self.outbox.append((sender, AppendReply(self.term, message.number, matches, last_index)))

    def propose(self, data: bytes, kind: str = "command") -> int:
        """Append an entry to the leader's log and return its index. Call ``replicate`` to send it."""
        assert self.role == LEADER
        self.log.append(Entry(self.term, kind, data))
        return self.log.last

    def replicate(self) -> None:
        """Advance the commit index, and send missing entries to each follower that has no message in flight."""
        if self.role == LEADER:
            self._advance_commit()
            for name, peer in self._peers.items():
                if not peer.awaited and peer.next <= self.log.last:
                    self._send(name, peer)

    def may_change_members(self) -> bool:
        """Return whether this leader may change the membership.

        It must have committed an entry in its own term, and have no uncommitted membership change.
        """
        return (
            self.role == LEADER
            and self.log.term(self.commit) == self.term
            and all(self.log[index].kind != "members" for index in range(self.commit + 1, self.log.last + 1))
        )

    def change_members(self, now: float, members: Iterable[str]) -> int:
        """Add or remove one member, and return the log entry's index. The change takes effect before it commits."""
        members = frozenset(members)
        assert self.may_change_members()
        assert len(members ^ self.members) == 1
        index = self.propose(json.dumps(sorted(members)).encode(), "members")
        self._set_members(members, now)
        return index

    def committed(self) -> t.Iterator[tuple[int, Entry]]:
        """Yield (index, entry) for newly committed entries. Apply each one before taking the next."""
        while self.applied < self.commit:
            entry = self.log[self.applied + 1]
            yield self.applied + 1, entry
            self.applied += 1
            if entry.kind == "members":
                self._applied_members = frozenset(json.loads(entry.data))
        if len(self.log) > MAX_LOG_ENTRIES or self.log.size > MAX_LOG_BYTES:
            self.log.compact(min(self.applied, self.log.start + (len(self.log) + 1) // 2))

    # -- elections

    def _has_majority(self, supporters: Iterable[str]) -> bool:
        return 2 * len(self.members & {self.name, *supporters}) > len(self.members)

    def _follow(self, term: int, leader: str, now: float) -> None:
        """Become a follower in ``term``; ``leader`` is "" if unknown."""
        if term > self.term:
            self.term, self._voted_for = term, ""
        self.role, self.leader = FOLLOWER, leader
        self._peers.clear()
        self.wake_at = now + self._random.uniform(*ELECTION_TIMEOUT)

    def _campaign(self, now: float, *, pre_vote: bool) -> None:
        """Start an election. A pre-vote comes first, so that a candidate that cannot win does not disrupt a leader."""
        self.role, self.leader, self._pre_vote = CANDIDATE, "", pre_vote
        self._votes = set()
        self.wake_at = now + self._random.uniform(*ELECTION_RETRY)
        if not pre_vote:
            self.term += 1
            self._voted_for = self.name
        if self._has_majority(()):
            self._on_majority(now)
            return
        request = Vote(self.term + pre_vote, pre_vote, self.log.last, self.log.last_term)
        self.outbox += [(name, request) for name in sorted(self.members - {self.name})]

    def _on_majority(self, now: float) -> None:
        if self._pre_vote:
            self._campaign(now, pre_vote=False)
            return
        self.role, self.leader = LEADER, self.name
        self._set_members(self.members, now)
        self.propose(b"", "noop")  # a leader can commit older entries only by committing one from its own term
        self.wake_at = now
        self.tick(now)

    def _on_vote(self, now: float, sender: str, message: Vote) -> None:
        has_leader = self.role == LEADER or now - self._leader_heard_at < LEADER_STICKINESS
        granted = (
            message.term >= self.term
            and not has_leader
            and (message.last_term, message.last) >= (self.log.last_term, self.log.last)
        )
        if not message.pre_vote and not has_leader:
            if message.term > self.term:
                self._follow(message.term, "", now)
            granted = granted and self._voted_for in {"", sender}
            if granted:
                self._voted_for = sender
                self.wake_at = now + self._random.uniform(*ELECTION_TIMEOUT)
        self.outbox.append((sender, VoteReply(message.term if granted else self.term, message.pre_vote, granted)))

    def _on_vote_reply(self, now: float, sender: str, message: VoteReply) -> None:
        if not message.granted:
            if message.term > self.term:
                self._follow(message.term, "", now)
        elif (
            self.role == CANDIDATE and message.pre_vote == self._pre_vote and message.term == self.term + self._pre_vote
        ):
            self._votes.add(sender)
            if self._has_majority(self._votes):
                self._on_majority(now)

    # -- log replication: leader side

    def _set_members(self, members: frozenset[str], now: float) -> None:
        self.members = members
        if self.role == LEADER:
            peer_names = sorted(members - {self.name})
            self._peers = {name: self._peers.get(name) or _Peer(self.log.last + 1, now) for name in peer_names}

    def _send(self, name: str, peer: _Peer, *, heartbeat: bool = False) -> None:
        self._message_number += 1
        log = self.log
        if peer.next <= log.start and not heartbeat:
            term = log.term(self.applied)
            assert term is not None
            members = tuple(sorted(self._applied_members))
            state = self._take_snapshot()
            message: Message = Snapshot(self.term, self._message_number, self.applied, term, members, state)
        else:
            previous = max(peer.next - 1, log.start)
            term = log.term(previous)
            assert term is not None
            entries = () if heartbeat else log.after(previous, MAX_APPEND_BYTES)
            message = Append(self.term, self._message_number, previous, term, self.commit, entries)
        if not heartbeat:
            peer.awaited = self._message_number
        self.outbox.append((name, message))

    def _on_append_reply(self, now: float, sender: str, message: AppendReply) -> None:
        if message.term > self.term:
            self._follow(message.term, "", now)
        peer = self._peers.get(sender)
        if peer is None or message.term < self.term:
            return
        peer.heard = now
        if message.number >= peer.awaited:  # also stop waiting if a later message was answered first
            peer.awaited = 0
            peer.next = message.last + 1
        if message.good:
            peer.match = max(peer.match, message.last)
        peer.next = max(peer.next, peer.match + 1)
        self.replicate()

    def _advance_commit(self) -> None:
        """Advance the commit index to the last entry that a majority holds, if that entry is from the current term."""
        last_indexes = [self.log.last if name == self.name else self._peers[name].match for name in self.members]
        majority_index = sorted(last_indexes)[(len(last_indexes) - 1) // 2]
        if majority_index > self.commit and self.log.term(majority_index) == self.term:
            self.commit = majority_index

    # -- log replication: follower side

    def _append_entries(self, message: Append) -> tuple[bool, int]:
        """Append the leader's entries. Return ``(True, last matching index)`` or ``(False, index to retry from)``."""
        log, previous, entries = self.log, message.previous, message.entries
        if previous < log.start:  # compacted entries were committed, so they must match the leader's
            entries = entries[log.start - previous :]
            previous = log.start
        elif log.term(previous) != message.previous_term:
            return False, min(self.commit, previous)  # retry from a committed entry, which is sure to match
        for index, entry in enumerate(entries, start=previous + 1):
            local_term = log.term(index)
            if local_term is not None and local_term != entry.term:
                assert index > self.commit
                log.truncate(index)
                self._restore_members()
                local_term = None
            if local_term is None:
                log.append(entry)
                if entry.kind == "members":
                    self.members = frozenset(json.loads(entry.data))
        last_index = previous + len(entries)
        self.commit = max(self.commit, min(message.commit, last_index))
        return True, last_index

    def _install_snapshot(self, message: Snapshot) -> tuple[bool, int]:
        """Adopt the leader's snapshot, unless the log covers it. Return ``(True, last matching index)``."""
        if message.last <= self.commit:
            return True, self.commit
        if self.log.term(message.last) == message.last_term:
            # Keep the log entries after the snapshot, because the leader may have counted them as replicated.
            self.commit = message.last
            return True, message.last
        self.log.restart(message.last, message.last_term)
        self.commit = self.applied = message.last
        self.members = self._applied_members = frozenset(message.members)
        self.restored = message.state
        return True, message.last

    def _restore_members(self) -> None:
        """Recompute the membership after the log is truncated.

        Use the last unapplied membership entry if there is one, and the applied membership otherwise.
        """
        for index in range(self.log.last, self.applied, -1):
            if self.log[index].kind == "members":
                self.members = frozenset(json.loads(self.log[index].data))
                return
        self.members = self._applied_members
