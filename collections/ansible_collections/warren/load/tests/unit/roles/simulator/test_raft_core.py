# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Raft's safety properties on a simulated network, with virtual time.

Messages are delayed, lost, duplicated and reordered, the network is partitioned, members crash and rejoin empty, and
logs are compacted. Everything follows from the test's seed.
"""

from __future__ import annotations

import heapq
import itertools
import json
import random

import pytest

from warren_simulator.raft import core as algorithm
from warren_simulator.raft.core import CANDIDATE, LEADER, Core
from warren_simulator.raft.log import Entry, Log
from warren_simulator.raft.messages import Append, AppendReply, Snapshot, Vote, VoteReply, decode, encode


class Member:
    """A member with the simplest state there is: the commands that it was given, in order."""

    def __init__(self, name, members, chance, now):
        self.state: list[str] = []
        self.core = Core(name, members, lambda: json.dumps(self.state).encode(), chance, now)


class Simulation:
    """Members ``a1``, ``b1`` …: a place and a life. Asserts after every event what Raft promises."""

    def __init__(self, seed, places="abc", loss=0.0, delay=0.005, doubled=0.0):
        self.chance = random.Random(seed)
        self.now = 0.0
        self.loss, self.delay, self.doubled = loss, delay, doubled
        self.members: dict[str, Member] = {}
        self.lives = itertools.count(1)
        self.order = itertools.count()
        self.events: list[tuple[float, int, str, str, bytes]] = []
        self.cut: set[str] = set()  # places that only reach each other
        self.leaders: dict[int, str] = {}  # by term
        self.committed: dict[int, Entry] = {}  # by index: what any member believed committed, once and for all
        self.history: list[str] = []  # what it amounts to
        self.acknowledged: dict[int, bytes] = {}
        names = [f"{place}{next(self.lives)}" for place in places]
        for name in names:
            self.members[name] = Member(name, names, self.chance, self.now)

    # -- the world

    def run(self, seconds, until=lambda: False):
        """Let so much time pass; whether ``until`` came true."""
        end = self.now + seconds
        while not until():
            due, name = min((member.core.wake_at, name) for name, member in self.members.items())
            if self.events and self.events[0][0] <= due:
                due, _order, sender, name, data = heapq.heappop(self.events)
            else:
                sender, data = "", b""
            if due > end:
                if data:
                    heapq.heappush(self.events, (due, next(self.order), sender, name, data))
                self.now = end
                return False
            self.now = max(self.now, due)
            member = self.members.get(name)
            if member is None:
                continue
            if data:
                member.core.receive(self.now, sender, decode(data))
            else:
                member.core.tick(self.now)
            self.settle(name)
        return True

    def settle(self, name):
        member = self.members[name]
        core = member.core
        core.replicate()
        if core.restored is not None:
            member.state = json.loads(core.restored)
            core.restored = None
            assert member.state == self.history[: len(member.state)]
        for index, entry in core.committed():
            if index not in self.committed:
                assert index == len(self.committed) + 1
                self.committed[index] = entry
                if entry.kind == "command":
                    self.history.append(entry.data.decode())
            assert self.committed[index] == entry, f"two entries committed at {index}"
            if entry.kind == "command":
                member.state.append(entry.data.decode())
        assert member.state == self.history[: len(member.state)]
        if core.role == LEADER:
            assert self.leaders.setdefault(core.term, name) == name, f"two leaders in term {core.term}"
            if self.leaders[core.term] == name and core.term == max(self.leaders):
                for index, entry in self.committed.items():  # who leads has all that was ever committed
                    assert index <= core.log.start or core.log[index] == entry, f"entry {index} is lost"
        outbox, core.outbox = core.outbox, []
        for other, message in outbox:
            for _copy in range(1 + (self.chance.random() < self.doubled)):
                if self.chance.random() >= self.loss and (name[0] in self.cut) == (other[0] in self.cut):
                    due = self.now + self.chance.expovariate(1 / self.delay)
                    heapq.heappush(self.events, (due, next(self.order), name, other, encode(message)))

    # -- what tests do

    def leader(self):
        """The member that takes writes now, if any."""
        ready = [name for name, member in self.members.items() if member.core.ready]
        return max(ready, key=lambda name: self.members[name].core.term, default=None)

    def elect(self, seconds=30.0):
        assert self.run(seconds, self.leader), f"no leader within {seconds} s"
        return self.leader()

    def write(self, text):
        """Propose at whoever believes to lead."""
        name = self.leader()
        if name:
            self.members[name].core.propose(text.encode())
            self.settle(name)

    def replace(self, place):
        """The member there dies with all that it knew; a new life waits to be taken in. Its name."""
        for name in [name for name in self.members if name[0] == place]:
            del self.members[name]
        name = f"{place}{next(self.lives)}"
        self.members[name] = Member(name, (), self.chance, self.now)
        return name

    def take_in(self):
        """What a leader does for who waits: the old life out, the new one in, a step at a time."""
        name = self.leader()
        if not name:
            return
        core = self.members[name].core
        wanted = {each for each in self.members if not each.startswith(name[0])} | {name}
        changes = sorted(core.members - wanted) + sorted(wanted - core.members)
        if changes and core.may_change_members():
            core.change_members(self.now, core.members ^ {changes[0]})
            self.settle(name)

    def all_agree(self):
        states = {tuple(member.state) for member in self.members.values()}
        return states == {tuple(self.history)}


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(40))
def test_nothing_committed_is_lost_or_differs(seed, monkeypatch):
    if seed % 2:
        monkeypatch.setattr(algorithm, "MAX_LOG_ENTRIES", 12)  # so that states travel, too
    monkeypatch.setattr(algorithm, "MAX_APPEND_BYTES", 40)
    chance = random.Random(f"plan {seed}")
    places = "abcde"[: chance.choice((3, 3, 4, 5))]
    simulation = Simulation(seed, places, chance.choice((0, 0.02, 0.2)), chance.choice((0.002, 0.05)), 0.05)
    number = itertools.count()
    for _step in range(60):
        what = chance.random()
        if what < 0.1:
            simulation.cut = set(chance.sample(places, chance.randint(1, len(places) - 1)))
        elif what < 0.3:
            simulation.cut = set()
        elif what < 0.36 and simulation.leader() and not simulation.cut:
            # One death at a time: whoever was taken in is whole again before the next one dies.
            members = simulation.members[simulation.leader()].core.members
            if members == set(simulation.members) and simulation.all_agree():
                simulation.replace(chance.choice(places))
        simulation.take_in()
        for _write in range(chance.randint(0, 6)):
            simulation.write(f"w{next(number)}")
        simulation.run(chance.choice((0.01, 0.1, 0.5, 2.0)))
    simulation.cut, simulation.loss = set(), 0.0
    simulation.elect()
    for _step in range(60):
        simulation.take_in()
        simulation.run(0.2)
    simulation.write("last")
    assert simulation.run(5, lambda: "last" in simulation.history and simulation.all_agree())


def test_a_dead_leader_is_replaced_within_two_seconds():
    slowest = 0.0
    for seed in range(100):
        simulation = Simulation(seed)
        first = simulation.elect()
        simulation.run(1.0)
        del simulation.members[first]
        died = simulation.now
        assert simulation.elect(5) != first
        slowest = max(slowest, simulation.now - died)
    assert slowest <= 2.0


def test_who_was_cut_off_disturbs_nobody_when_it_is_back():
    simulation = Simulation(1)
    leader = simulation.elect()
    term = simulation.members[leader].core.term
    away = next(name for name in simulation.members if name != leader)
    simulation.cut = {away[0]}
    simulation.run(20)
    assert simulation.members[away].core.role == CANDIDATE
    simulation.cut = set()
    simulation.run(5)
    assert (simulation.leader(), simulation.members[away].core.term) == (leader, term)


def test_a_leader_without_a_majority_steps_down():
    simulation = Simulation(2)
    leader = simulation.elect()
    simulation.cut = {leader[0]}
    simulation.run(algorithm.LEASE + 2 * algorithm.HEARTBEAT)
    core = simulation.members[leader].core
    core.tick(simulation.now)
    assert core.role != LEADER
    assert core.leader == ""


def test_a_vote_is_given_once_a_term():
    core = Core("a", "abc", bytes, random.Random(1), 0.0)
    core.receive(5, "b", Vote(3, False, 0, 0))
    core.receive(5, "c", Vote(3, False, 0, 0))
    core.receive(5, "b", Vote(3, False, 0, 0))
    assert core.outbox == [
        ("b", VoteReply(3, False, True)),
        ("c", VoteReply(3, False, False)),
        ("b", VoteReply(3, False, True)),
    ]


def test_what_an_earlier_leader_left_is_committed_by_an_entry_of_the_new_one():
    """A majority that has an old entry may still lose it (figure 8 of the paper)."""
    core = Core("a", "abc", bytes, random.Random(1), 0.0)
    core.receive(1, "b", Append(2, 1, 0, 0, 0, (Entry(2, "command", b"old"),)))
    core.tick(9)
    core.receive(9, "c", VoteReply(3, True, True))
    core.receive(9, "c", VoteReply(3, False, True))
    assert (core.role, core.term, core.log.last) == (LEADER, 3, 2)
    core.receive(9, "c", AppendReply(3, 9, True, 1))
    assert core.commit == 0
    core.receive(9, "c", AppendReply(3, 9, True, 2))
    assert core.commit == 2


def test_members_change_one_at_a_time():
    core = Core("a", "a", bytes, random.Random(1), 0.0)
    core.tick(0)
    assert not core.may_change_members()  # nothing of its own term is committed
    core.replicate()
    assert core.may_change_members()
    core.change_members(0, "ab")
    core.replicate()
    assert not core.may_change_members()
    core.receive(0, "b", AppendReply(core.term, 9, True, 2))
    assert core.may_change_members()


def test_members_of_an_entry_that_is_cut_off_do_not_count():
    core = Core("a", "abc", bytes, random.Random(1), 0.0)
    core.receive(1, "b", Append(1, 1, 0, 0, 0, (Entry(1, "members", b'["a", "b", "c", "d"]'),)))
    assert core.members == set("abcd")
    core.receive(2, "c", Append(2, 1, 0, 0, 0, (Entry(2, "noop", b""),)))
    assert core.members == set("abc")


def test_a_late_state_takes_back_nothing():
    """What a follower has said it has may be committed because of it."""
    core = Core("a", "abc", bytes, random.Random(1), 0.0)
    entries = tuple(Entry(1, "command", b"%d" % number) for number in range(5))
    core.receive(1, "b", Append(1, 1, 0, 0, 0, entries))
    core.receive(1, "b", Snapshot(1, 2, 3, 1, ("a", "b", "c"), b"state"))
    assert core.log.last == 5
    assert core.restored is None
    assert core.outbox[-1] == ("b", AppendReply(1, 2, True, 3))


def test_the_log_forgets_its_beginning_alone():
    log = Log()
    for number in range(1, 11):
        log.append(Entry(number, "command", b"x" * number))
    log.compact(4)
    assert (log.start, log.last, log.term(4), log.term(3), log.term(11), log.size) == (4, 10, 4, None, None, 45)
    assert [entry.term for entry in log.after(5, 14)] == [6, 7]
    assert [entry.term for entry in log.after(5, 1)] == [6]
    log.truncate(9)
    assert (log.last, log.last_term, log.size) == (8, 8, 26)


@pytest.mark.parametrize(
    "message",
    [
        Vote(1, True, 2, 3),
        VoteReply(1, False, True),
        Append(1, 2, 3, 4, 5),
        Append(1, 2, 3, 4, 5, (Entry(1, "command", b"\n\0"), Entry(2, "noop", b""))),
        Snapshot(1, 2, 3, 4, ("a", "b"), b"state\n"),
        AppendReply(1, 2, True, 3),
    ],
)
def test_messages_survive_the_way(message):
    assert decode(encode(message)) == message
    for damaged in (b"", encode(message)[:-2], encode(message) + b"x", b"[]\n", b'["Vote"]\n', b"[" * 5000):
        with pytest.raises(ValueError):  # noqa: PT011 - in whatever words
            decode(damaged)
