# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Combine what the watchdog and the recovery step saw of each restart of a manager."""

from __future__ import annotations

import typing as t
from collections.abc import Iterator, Sequence

from ....module_utils.records.figures import Figure
from ....module_utils.records.measurements.faults import CatchUp, Fault, RecoveryResult, Restarts
from ....module_utils.records.measurements.start import StartCrashRow
from ....module_utils.records.measurements.tree import Measurements
from ....module_utils.stats.summaries import number
from ....module_utils.text.units import pluralize


class ManagerRestart(t.NamedTuple):
    """One restart of a manager. ``polls`` is empty if the recovery step did not poll it."""

    fault: Fault
    polls: CatchUp

    @property
    def manager(self) -> str:
        return self.fault.target

    @property
    def crash(self) -> StartCrashRow | None:
        return self.fault.proof.crash

    @property
    def snapshot(self) -> bool | None:
        return self.fault.proof.snapshot

    @property
    def failed(self) -> bool:
        return bool(self.crash) or self.polls.result == "failed"

    @property
    def served(self) -> bool:
        return not self.crash and self.polls.result == "served"

    @property
    def seconds(self) -> float:
        """The time from the start of the new process until a poll got the whole state."""
        return self.since_start(self.polls.served_at)

    def since_start(self, moment: float | None) -> float:
        """Return the seconds from the start of the new process until a poll, or 0 if there was no such poll."""
        return 0.0 if moment is None or self.fault.end is None else max(0.0, moment - self.fault.end)


def _restarts(faults: Sequence[Fault], recovery: RecoveryResult) -> Iterator[ManagerRestart]:
    polls = {row.manager: row for row in recovery.restarts}
    for fault in faults:
        if fault.proof.started and not fault.proof.miss:
            yield ManagerRestart(fault, polls.get(fault.target, CatchUp()))


def recorded(episode: Measurements) -> list[ManagerRestart]:
    """Return the restarts of one fault step; see fault_episodes.each()."""
    return list(_restarts(episode.faults.faults, episode.recovery))


def figures(faults: Sequence[Fault], recovery: RecoveryResult) -> Restarts | None:
    """Return ``measurements.loss.restart``, or None if no manager was restarted."""
    restarts = list(_restarts(faults, recovery))
    if not restarts:
        return None
    all_served = all(restart.served for restart in restarts)
    return Restarts(
        failed=sum(restart.failed for restart in restarts) or (0 if all_served else None),
        time=_longest_restart_time(restarts) if all_served else number(None, "s", 0),
        refuses_reads=all(restart.polls.result == "refuses reads" for restart in restarts),
    )


def _longest_restart_time(restarts: Sequence[ManagerRestart]) -> Figure:
    slowest = max(restarts, key=lambda restart: restart.seconds)
    uncertainty = slowest.fault.uncertainty or 0.0
    last_behind = slowest.since_start(slowest.polls.behind_at)
    return number(
        slowest.seconds, "s", len(restarts), max(0.0, last_behind - uncertainty), slowest.seconds + uncertainty
    )


def outcome_text(restart: ManagerRestart) -> str:
    name, polls = restart.manager, restart.polls
    records = pluralize(polls.records or 0, "record")
    if restart.crash:
        return f"{name} {'crashed' if restart.crash.stack else 'exited'} when it was started on its data"
    if restart.served:
        return f"{name} served all {records} {restart.seconds:.1f}s after its start"
    if polls.lacking:
        return f"{name} still lacked {polls.lacking} of {records} after its restart"
    if restart.failed:
        return f"{name} did not answer after its restart"
    why = ", because it leaves reads to the leader" if polls.result == "refuses reads" else ""
    return f"the state of {name} was not checked{why}"


def snapshot_text(restart: ManagerRestart) -> str:
    finding = {True: "held a snapshot", False: "held no snapshot", None: "could not be read"}[restart.snapshot]
    return f"snapshots/ {finding} at the kill" + (", whose content was not checked" if restart.snapshot else "")


def example_text(restart: ManagerRestart) -> str:
    """Name a record that the manager lacks, or return ""."""
    if not (record := restart.polls.example):
        return ""
    name = f"{record.id} of {record.name}" if record.kind == "container" else record.name
    return f"It {'has an outdated version of' if record.outdated else 'lacks'} the {record.kind} {name}."
