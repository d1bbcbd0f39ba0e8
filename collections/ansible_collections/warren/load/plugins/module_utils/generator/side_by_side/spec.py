# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the controller tells a round of a side-by-side comparison, and what it gets back."""

from __future__ import annotations

import typing as t

from ...records.step import StepRecord

Tree = dict[str, object]


class Start(t.TypedDict):
    """How to start a node: fields of SupervisedProgram, and how often to retry after the defect `start-panic`."""

    name: str
    argv: list[str]
    environment: dict[str, str]
    directories: list[str]
    unused: list[str]
    chdir: str
    pid_file: str
    log_file: str
    ready_pattern: str
    ready_ports: list[str]
    ready_timeout: float
    retries: int


class SideSpec(t.TypedDict):
    """One cluster of a round. All its files are below ``folder``.

    ``binary`` is copied to ``copy``, which ``manager`` runs. Both are empty for the simulator.
    """

    name: str
    id: str
    folder: str
    binary: str
    copy: str
    manager: Start
    workers: Start
    stats_file: str
    api_address: str
    http_address: str
    dialect: str
    tls: str
    tls_name: str
    ca_file: str
    client_cert_file: str
    client_key_file: str


class Spec(t.TypedDict):
    """A round. If ``trace`` lists RPCs, it only profiles those.

    ``rate`` is the calls per second to each cluster. The deletes begin at least ``seconds`` after the managers have
    started, and at least ``running_seconds`` after all containers run.
    """

    round: str
    seed: int
    sides: list[SideSpec]
    services: int
    replicas: int
    image: str
    kinds: str
    workers: int
    rate: float
    seconds: float
    running_seconds: float
    profile: bool
    trace: list[str]
    read_back: t.NotRequired[int]  # how many canaries to read back after the measurements


class SideResult(t.TypedDict):
    """What was measured on one side.

    ``error`` says why this side aborted the round, and ``log`` then has the end of its manager's log. ``records``
    has a module's result for each phase, and for CHECKS. ``sampler`` is the result of the side's sampler. ``files``
    has the content of each file in base64, by its path in a run's folder. ``start_up`` has the measurements
    `manager_starts` and `start_crashes`.
    """

    error: str
    log: list[str]
    records: dict[str, StepRecord]
    cost: Tree
    sampler: Tree
    profiles: Tree
    files: dict[str, str]
    start_up: Tree
    unclean_stop: t.NotRequired[Tree]  # a WatchedStop


class Trace(t.TypedDict):
    """One side's trace. Each RPC was called ``calls`` times.

    ``cpu`` names the CPU profile. ``stacks`` counts the goroutines in all dumps by stack, without the idle ones.
    A stack has a line ``function file:line`` for each frame, innermost first. ``longest`` has, for each stack, the most
    dumps that showed it during one call. ``applied`` counts the stacks of Raft's state machine by the RPC whose write
    it was applying, with "" for background work. Traces of earlier releases lack those two.
    """

    calls: int
    cpu: str
    seconds_per_dump: float
    stacks: dict[str, int]
    longest: t.NotRequired[dict[str, int]]
    applied: t.NotRequired[dict[str, dict[str, int]]]


PAIRED = "paired"  # the `arrivals` of a round's latency phase
CHECKS = "checks"  # the record of the checks of replies and invariants, which cover all phases
STATE_MACHINE = "github.com/hashicorp/raft.(*Raft).runFSM"  # the goroutine in which Raft applies the writes
RAFT_WAIT = "github.com/hashicorp/raft.(*deferError).Error"  # where the author of a write waits for it
CHURN = ("CreateService", "DeleteService")  # these RPCs are traced together, and apart from the others


def trace_name(method: str) -> str:
    """Return the name of the trace that has an RPC's calls. Its file is that name with `.json`."""
    return "trace-churn" if method in CHURN else "trace"
