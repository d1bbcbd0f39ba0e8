# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table that decides whose fault something is: Warren's, the test bed's or the user's.

Other code gathers facts about a failed start, an incident, a phase, a miss or a failed size of the capacity search, and
calls decide(). The first row that is about that subject, and whose facts all hold, decides. Warren's fault is a `fail`,
the test bed's makes a miss `invalid`, and the user's is an error. cause_table.py then says which of Warren's faults
explain each other.
"""

from __future__ import annotations

import enum
import typing as t
from collections.abc import Mapping

from ..records.audit import BedFailure
from .cause_evidence import Miss
from .cause_table import HOLLOW, NEED_THE_API, NEED_WORKERS, SYMPTOM

# The failures of the test bed, as `audit.test_bed.kind` names them. An unproven fault has no row: it explains nothing.
FULL_DISK, OWN_PROCESS, FOREIGN_SERVICES = "disk", "process", "foreign"
LOST_HOST = "host"  # neither Ansible nor Warren reaches it any more
NO_CONTAINERS, NO_LIMITS = "containers", "limits"  # a host cannot start a container, or cannot apply its limits
BUSY_START = "busy-start"  # a node was not ready in time, on an overloaded host
UNPROVEN, NOT_UNDONE = "unproven-fault", "active-fault"
# The other causes.
BUILD, KNOWN_DEFECT = "build", "known defect"
MACHINE, NETWORK, BUSY_HOST, GENERATOR = "machine", "network", "busy host", "generator"
SETTING, THEIR_CLUSTER, FAULT = "setting", "their cluster", "fault"
OVERLOAD = "overload"

FAILED_START = Miss("a failed start")
INCIDENT = Miss("an incident")  # a full disk, a lost host, or the exit of one of our processes
PANIC_AT_STOP, SLOW_STOP = Miss("a panic at a node's stop"), Miss("a node that did not stop")


class Party(enum.Enum):
    WARREN = enum.auto()
    TEST_BED = enum.auto()
    USER = enum.auto()


class Fact(enum.Flag):
    # What failed to start.
    NOT_OUR_START = enum.auto()  # the run did not found the cluster, or it is the simulator
    HOLLOW_WORKER = enum.auto()
    ACROSS_HOSTS = enum.auto()  # it needs the network between the user's hosts
    # How it failed.
    UNOBSERVED = enum.auto()  # it was never run, or nobody saw why it ended
    KILLED = enum.auto()  # from outside, or it cannot be executed on its host
    NODE_EXITED = enum.auto()
    KNOWN_CRASH = enum.auto()
    TIMED_OUT = enum.auto()
    NO_CONNECTION = enum.auto()
    NO_WORKERS = enum.auto()
    QUOTES_REPLY = enum.auto()  # the error is that of a reply of Warren's
    LACK_OF_RESOURCE = enum.auto()  # of space, files, memory or the right time
    SYSTEM_ERROR = enum.auto()  # in the words of the kernel, the loader or the flag parser
    ADDRESS_ERROR = enum.auto()
    CONTAINERD_ERROR = enum.auto()  # of a node that runs containers on its host's containerd
    # Its circumstances.
    OVERLOADED = enum.auto()
    TRIAL_PASSED = enum.auto()  # its host ran a container without Warren
    WORKERS_PLANNED = enum.auto()
    CONNECTED = enum.auto()  # earlier calls were answered
    # What the user chose, other than a default.
    DIALECT_SET = enum.auto()
    CONNECTION_SET = enum.auto()  # TLS, or a manager's address
    OWN_ADDRESSES = enum.auto()  # by a setting or in the inventory

    # What broke.
    DISK_FULL = enum.auto()
    PROCESS_DIED = enum.auto()  # one of ours
    HOST_LOST = enum.auto()
    LIMITS_UNAPPLIED = enum.auto()
    SERVICES_FOREIGN = enum.auto()
    FAULT_ACTIVE = enum.auto()
    # Why, and where.
    FAULT_TARGET = enum.auto()
    EXHAUSTED = enum.auto()  # Warren or its containers used up the disk or the memory
    STALLED = enum.auto()  # its kernel accepts connections, but no process gets to answer
    RUNS_WARREN = enum.auto()  # rather than only hollow workers
    ON_ITS_NODES = enum.auto()  # it hit every node of the miss
    OF_MANAGER = enum.auto()
    OF_WORKER = enum.auto()
    OF_GENERATOR = enum.auto()
    HAD_CONTAINERS = enum.auto()
    NO_WORKER_LEFT = enum.auto()

    # A busy host.
    STARVED = enum.auto()  # a manager or the hollow workers waited for a CPU, long enough to explain it
    LATE = enum.auto()  # work came late or not at all, or it follows from that
    WRONG_RESULT = enum.auto()  # such as an error, a container too many, or one with the wrong image or node
    HANG = enum.auto()  # calls timed out while others of their kind were fast
    NO_PROGRESS = enum.auto()  # for a minute, although Warren answered
    GENERATOR_LAGGED = enum.auto()  # enough to change the verdict

    # A node that did not stop.
    STILL_WORKING = enum.auto()  # it used a CPU meanwhile
    BACKLOG = enum.auto()  # the run sent more calls than it answered in time

    # At one size of the capacity search.
    HOLLOW_STARVED = enum.auto()
    HOLLOW_UNFIT = enum.auto()  # their process exited, fell silent or could not keep up
    GENERATOR_SATURATED = enum.auto()


NOTHING = Fact(0)
STARVED_AND_LATE = Fact.STARVED | Fact.LATE
WARREN, TEST_BED, USER = Party


class Blame(t.NamedTuple):
    about: tuple[str, ...]
    """Objectives, families, traits, or parts of a measurement's path, which have a dot. If empty, any subject."""
    facts: Fact
    party: Party
    cause: str
    unless: Fact = NOTHING
    """The row does not apply if one of these holds."""


def failed_size(cause: str) -> Miss:
    """Return the subject for one way in which a size of the capacity search failed, such as `heartbeats`."""
    return Miss(f"size: {cause}", _SIZE)


def _sizes(*causes: str) -> tuple[str, ...]:
    return tuple(failed_size(cause).name for cause in causes)


_SIZE = "a failed size"
_START, _INCIDENT, _ANY = (FAILED_START.name,), (INCIDENT.name,), ()
_RAN_THERE = tuple(name for name in NEED_WORKERS if name not in ("left-on-hosts", "leaked-containers"))

TABLE = (
    # A cluster that does not come up.
    Blame(_START, Fact.NOT_OUR_START, USER, THEIR_CLUSTER),
    Blame(_START, Fact.KNOWN_CRASH, WARREN, KNOWN_DEFECT),
    Blame(_START, Fact.DISK_FULL, TEST_BED, FULL_DISK),
    Blame(_START, Fact.TIMED_OUT | Fact.OVERLOADED, TEST_BED, BUSY_START),
    Blame(_START, Fact.UNOBSERVED, TEST_BED, MACHINE),
    Blame(_START, Fact.KILLED, TEST_BED, MACHINE),
    Blame(_START, Fact.LACK_OF_RESOURCE, TEST_BED, MACHINE),
    Blame(_START, Fact.SYSTEM_ERROR, TEST_BED, MACHINE, unless=Fact.QUOTES_REPLY),
    Blame(_START, Fact.ADDRESS_ERROR | Fact.OWN_ADDRESSES, USER, SETTING),
    Blame(_START, Fact.DIALECT_SET, USER, SETTING, unless=Fact.NODE_EXITED),
    Blame(_START, Fact.CONNECTION_SET, USER, SETTING, unless=Fact.NODE_EXITED | Fact.CONNECTED),
    Blame(_START, Fact.HOLLOW_WORKER, TEST_BED, OWN_PROCESS, unless=Fact.QUOTES_REPLY),
    Blame(_START, Fact.NO_WORKERS, USER, SETTING, unless=Fact.WORKERS_PLANNED),
    Blame(_START, Fact.CONTAINERD_ERROR | Fact.TRIAL_PASSED, WARREN, BUILD),
    Blame(_START, Fact.CONTAINERD_ERROR, TEST_BED, NO_CONTAINERS),
    Blame(_START, Fact.NO_CONNECTION | Fact.ACROSS_HOSTS, TEST_BED, NETWORK),
    # An incident. Only one that is the test bed's is stored, and can explain a miss.
    Blame(_INCIDENT, Fact.FAULT_TARGET, USER, FAULT),
    Blame(_INCIDENT, Fact.EXHAUSTED, WARREN, BUILD),
    Blame(_INCIDENT, Fact.STALLED | Fact.RUNS_WARREN, WARREN, BUILD),
    Blame(_INCIDENT, NOTHING, TEST_BED, MACHINE),
    # A miss on a broken test bed. The generator's disk has the journal, against which replies and writes are checked.
    Blame(("crash", "workers-kept"), Fact.DISK_FULL | Fact.ON_ITS_NODES, TEST_BED, FULL_DISK),
    Blame((SYMPTOM, "replies", "writes"), Fact.DISK_FULL | Fact.OF_MANAGER, TEST_BED, FULL_DISK),
    Blame((SYMPTOM, "replies", "writes"), Fact.DISK_FULL | Fact.OF_GENERATOR, TEST_BED, FULL_DISK),
    Blame(NEED_WORKERS, Fact.DISK_FULL | Fact.OF_WORKER, TEST_BED, FULL_DISK),
    Blame(("crash", "replies", "writes"), Fact.PROCESS_DIED, WARREN, BUILD),
    Blame((HOLLOW,), Fact.PROCESS_DIED, TEST_BED, OWN_PROCESS),
    Blame(("workers-kept",), Fact.HOST_LOST | Fact.ON_ITS_NODES, TEST_BED, LOST_HOST),
    Blame(("containerd-answers",), Fact.HOST_LOST, TEST_BED, LOST_HOST),
    Blame((*NEED_THE_API, *NEED_WORKERS, "workers", "failover"), Fact.HOST_LOST | Fact.OF_MANAGER, TEST_BED, LOST_HOST),
    Blame(_RAN_THERE, Fact.HOST_LOST | Fact.HAD_CONTAINERS, TEST_BED, LOST_HOST),
    Blame(("containers",), Fact.HOST_LOST | Fact.NO_WORKER_LEFT, TEST_BED, LOST_HOST),
    Blame((*NEED_WORKERS, "containers"), Fact.LIMITS_UNAPPLIED, TEST_BED, NO_LIMITS),
    Blame((SYMPTOM,), Fact.SERVICES_FOREIGN, TEST_BED, FOREIGN_SERVICES),
    Blame((SYMPTOM,), Fact.FAULT_ACTIVE, TEST_BED, NOT_UNDONE),
    # Starvation excuses the lateness that it can explain. lateness.py gathers these facts for a miss.
    Blame(_ANY, STARVED_AND_LATE, TEST_BED, BUSY_HOST, unless=Fact.WRONG_RESULT | Fact.HANG | Fact.NO_PROGRESS),
    Blame(_ANY, Fact.GENERATOR_LAGGED, TEST_BED, GENERATOR),
    # A node that the run stops. Warren first finishes the calls that it has accepted, and waits for its peers.
    Blame((PANIC_AT_STOP.name, SLOW_STOP.name), Fact.DISK_FULL, TEST_BED, FULL_DISK),
    Blame((SLOW_STOP.name,), Fact.BACKLOG | Fact.STILL_WORKING, TEST_BED, OVERLOAD),
    Blame((SLOW_STOP.name,), Fact.FAULT_ACTIVE, TEST_BED, FAULT),
    Blame((SLOW_STOP.name,), Fact.HOST_LOST, TEST_BED, LOST_HOST),
    # A size that the capacity search could not hold.
    Blame((_SIZE,), Fact.HOLLOW_UNFIT, TEST_BED, OWN_PROCESS),
    Blame(_sizes("heartbeats", "nodes", "containers"), Fact.HOLLOW_STARVED, TEST_BED, OWN_PROCESS),
    Blame(_sizes("calls"), Fact.GENERATOR_SATURATED, TEST_BED, GENERATOR),
    # Whatever nothing else explains.
    Blame(_ANY, NOTHING, WARREN, BUILD),
)


def decide(subject: Miss, facts: Fact) -> Blame:
    rows = (row for row in TABLE if row.facts in facts and not row.unless & facts)
    return next(row for row in rows if not row.about or subject.is_among(row.about))


def is_of_test_bed(subject: Miss, facts: Fact) -> bool:
    return decide(subject, facts).party is TEST_BED


def holding(truths: Mapping[Fact, object]) -> Fact:
    """Return the facts whose values are true."""
    return Fact(sum(fact.value for fact, holds in truths.items() if holds))


def facts_of(failure: BedFailure, miss: Miss) -> Fact:
    """Return what a failure of the test bed says about a miss."""
    return holding(
        {
            Fact.DISK_FULL: failure.kind == FULL_DISK,
            Fact.PROCESS_DIED: failure.kind == OWN_PROCESS,
            Fact.HOST_LOST: failure.kind == LOST_HOST,
            Fact.LIMITS_UNAPPLIED: failure.kind == NO_LIMITS,
            Fact.SERVICES_FOREIGN: failure.kind == FOREIGN_SERVICES,
            Fact.FAULT_ACTIVE: failure.kind == NOT_UNDONE,
            Fact.ON_ITS_NODES: miss.is_on(failure.nodes),
            Fact.OF_MANAGER: "manager" in failure.roles,
            Fact.OF_WORKER: "worker" in failure.roles or "other" in failure.roles,
            Fact.OF_GENERATOR: "generator" in failure.roles,
            Fact.HAD_CONTAINERS: failure.had_containers,
            Fact.NO_WORKER_LEFT: failure.workers_left == 0,
        }
    )
