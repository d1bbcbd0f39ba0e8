# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The interface of a fault kind: check that the host supports the fault, apply it, observe it, and undo it.

``prepare`` returns everything that ``undo`` needs as plain JSON data, so that another process can undo the fault later.
"""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import NamedTuple, TypedDict

from ...records.measurements.faults import Proof
from ..processes import identity


class InjectionPlan(TypedDict, total=False):
    """The data needed to apply and undo a fault. ``name`` is always set; the other keys depend on the kind of fault."""

    name: str
    pid: int  # the id of the target process
    start_time: str  # the target process's start time, to detect a reused pid
    wrapped: int  # for kill and pause faults: the pid of a child that does the target's work, or 0
    pid_file: str  # for a restart fault: the target's pid file, beside which its command is saved
    data_dir: str  # for a restart fault: the target's data folder
    final: bool  # for a power_loss fault: whether the manager stays down
    network: str  # for network faults: the folder of a target that has its own network namespace
    flows: list[tuple[str, str]]  # for network faults: the local and remote address of some of Warren's connections
    ports: list[int]  # for a network cut fault: the TCP ports whose packets are dropped
    preference: int  # for a network cut fault: the priority of the routing rules that drop the packets
    local: dict[str, list[tuple[int, str, str]]]  # for a network cut fault: each family's rules for local traffic
    interface: str  # for a packet_loss fault: the network interface that drops packets
    loss: float  # for a packet_loss fault: the percentage of packets to drop
    file: str  # for a slow_disk fault: the path of the cgroup's io.max file
    during: str  # for a slow_disk fault: the line to write to the cgroup's io.max file to throttle the disk
    before: str  # for a slow_disk fault: the line to write to the cgroup's io.max file to restore the old limits
    operations: int  # for a slow_disk fault: the cgroup's reads and writes on the disk before the fault
    offset: float  # for a clock_step fault: the seconds by which the clock is stepped
    difference: float  # for a clock_step fault: wall clock minus monotonic clock before the fault
    memory: int  # for a memory_pressure fault: the MB to allocate


class FaultError(Exception):
    """A fault cannot be applied or undone. The message is one sentence for the user."""


class Remnant(NamedTuple):
    """What is left of a fault: a clause that describes it, and the shell command that repairs it."""

    problem: str
    repair: str


class MissedFault(NamedTuple):
    """Why a fault did not test Warren: a clause, and a sentence that says what to change."""

    reason: str
    remedy: str


class NodeSelector(TypedDict):
    """Selects a manager or worker that the user started. These are the arguments of warren_nodes.find()."""

    kind: str
    api_addresses: list[str]
    name: str


@dataclass(frozen=True)
class FaultRequest:
    """A request to inject a fault. Fields that do not apply to the fault's kind are left empty.

    Attributes:
        name: The target's name, for messages.
        pid_file: The pid file of the target process.
        node: Takes the place of ``pid_file`` for a target that the user started.
        pid: The pid that the target must have, or 0 to accept any.
        addresses: The ``host:port`` addresses on which Warren's nodes talk to each other.
        loss: The packet loss, in percent.
        offset: The clock step, in seconds.
        memory: The memory to allocate, in MB.
        bytes_per_second: The disk throughput limit.
        iops: The limit on disk operations per second.
        shares_kernel: Whether other hosts share this host's clock and memory.
        anyway: Whether to apply the fault even if it affects those other hosts.
        final: Whether the manager stays down after a power loss.
    """

    kind: str
    name: str
    pid_file: str = ""
    pid: int = 0
    addresses: list[str] = field(default_factory=list)
    interface: str = ""
    loss: float = 0.0
    offset: float = 0.0
    memory: int = 0
    path: str = ""
    bytes_per_second: int = 0
    iops: int = 0
    shares_kernel: bool = False
    anyway: bool = False
    final: bool = False
    node: NodeSelector | None = None

    def running_process(self) -> identity.PidRecord | None:
        """Return the target's process, or None if it is not running."""
        if self.node:
            return identity.node_record(**self.node)
        return identity.running_record(self.pid_file) if self.pid_file else None


class FaultKind:
    """The base class of fault kinds.

    A subclass sets ``held`` to True if its fault lasts only as long as the process that applied it.
    """

    held = False
    revert_timeout = 0.0  # seconds for which revert() may wait for Warren

    def refusal(self, ask: FaultRequest) -> str | None:
        """Return a message that says why this host cannot apply the fault and how to fix that, or None if it can."""
        raise NotImplementedError

    def prepare(self, ask: FaultRequest) -> InjectionPlan:
        """Return the plan that apply() and undo() need, without changing anything. Raises FaultError."""
        raise NotImplementedError

    def lead_in(self, plan: InjectionPlan) -> None:
        """Do what must come just before apply(), but is not part of the fault's time. Raises FaultError or OSError."""

    def apply(self, plan: InjectionPlan) -> None:
        """Apply the fault. Raises FaultError or OSError."""
        raise NotImplementedError

    def lapse(self, plan: InjectionPlan) -> MissedFault | None:
        """Inspect the host, and return why the fault is not in effect now, or None. Raises FaultError or OSError."""
        raise NotImplementedError

    def miss(self, plan: InjectionPlan) -> MissedFault | None:
        """Return why the fault has not reached Warren, or None if it has. Raises FaultError or OSError.

        This is called once, just before the fault is reverted.
        """
        raise NotImplementedError

    def revert(self, plan: InjectionPlan) -> str:
        """Try to revert the fault, and describe the outcome in a few words. Raises FaultError or OSError.

        Safe to call repeatedly, or after the fault was only partly applied.
        """
        raise NotImplementedError

    def remnants(self, plan: InjectionPlan) -> list[Remnant]:
        """Inspect the host, and return what is left of the fault. Raises FaultError or OSError if that is unknown."""
        raise NotImplementedError

    def observed(self) -> Proof:
        """Return what apply() and revert() of this instance have to add to the evidence."""
        return Proof()

    def was_closed_in_error(self, plan: InjectionPlan) -> bool:
        """Return whether an earlier release, which did not check, recorded this fault as undone although it is not."""
        return False

    def undo(self, plan: InjectionPlan) -> str:
        """Revert the fault, and return the outcome. Raises FaultError or OSError unless nothing is left of the fault.

        The state of the host decides, not whether the attempt reported an error.
        """
        try:
            outcome, reason = self.revert(plan), ""
        except (FaultError, OSError) as error:
            outcome, reason = f"{plan['name']} is as before", f" ({getattr(error, 'strerror', None) or error})"
        if remnants := self.remnants(plan):
            problems = " and ".join(dict.fromkeys(remnant.problem for remnant in remnants))
            repair = " && ".join(remnant.repair for remnant in remnants)
            raise FaultError(
                f"{problems}{reason}: run playbook cleanup, and if that fails, run `{repair}` as root on the host."
            )
        return outcome
