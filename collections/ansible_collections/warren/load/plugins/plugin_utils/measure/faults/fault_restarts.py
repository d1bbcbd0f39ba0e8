# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Combine what the watchdog and the recovery step saw of each restart of a manager."""

from __future__ import annotations

import typing as t
from collections.abc import Iterator, Mapping, Sequence

from ....module_utils.node.processes.start_crash import StartCrash
from ....module_utils.records.figures import Figure
from ....module_utils.records.measurement import lookup, require, rows_at, text_at, tree_at, value_at
from ....module_utils.stats.summaries import number
from ....module_utils.text.units import pluralize
from ...results.model import Measurements


class ManagerRestart(t.NamedTuple):
    """One restart of a manager. ``polls`` is a CatchUp of the generator's restart_watch.py, or empty."""

    fault: Mapping[str, object]
    polls: Measurements

    @property
    def manager(self) -> str:
        return text_at(self.fault, "target")

    @property
    def crash(self) -> StartCrash | None:
        return t.cast("StartCrash | None", lookup(self.fault, "evidence.crash"))

    @property
    def snapshot(self) -> bool | None:
        return t.cast("bool | None", lookup(self.fault, "evidence.snapshot"))

    @property
    def failed(self) -> bool:
        return bool(self.crash) or self.polls.get("result") == "failed"

    @property
    def served(self) -> bool:
        return not self.crash and self.polls.get("result") == "served"

    @property
    def seconds(self) -> float:
        """The time from the start of the new process until a poll got the whole state."""
        return max(0.0, require(self.polls, "served_at") - require(self.fault, "end"))


def _restarts(faults: Sequence[Mapping[str, object]], recovery: object) -> Iterator[ManagerRestart]:
    polls = {row["manager"]: row for row in rows_at(recovery, "restarts")}
    for fault in faults:
        if lookup(fault, "evidence.started") and not lookup(fault, "evidence.miss"):
            yield ManagerRestart(fault, polls.get(fault["target"], {}))


def recorded(episode: Measurements) -> list[ManagerRestart]:
    """Return the restarts of one fault step; see fault_episodes.each()."""
    return list(_restarts(rows_at(episode, "faults.faults"), episode.get("recovery")))


def figures(faults: Sequence[Mapping[str, object]], recovery: object) -> Measurements | None:
    """Return ``measurements.loss.restart``, or None if no manager was restarted."""
    restarts = list(_restarts(faults, recovery))
    if not restarts:
        return None
    all_served = all(restart.served for restart in restarts)
    return {
        "failed": sum(restart.failed for restart in restarts) or (0 if all_served else None),
        "time": _longest_restart_time(restarts) if all_served else number(None, "s", 0),
        "refuses_reads": all(restart.polls.get("result") == "refuses reads" for restart in restarts),
    }


def _longest_restart_time(restarts: Sequence[ManagerRestart]) -> Figure:
    slowest = max(restarts, key=lambda restart: restart.seconds)
    uncertainty = value_at(slowest.fault, "uncertainty") or 0.0
    last_behind = (value_at(slowest.polls, "behind_at") or 0.0) - require(slowest.fault, "end")
    return number(
        slowest.seconds, "s", len(restarts), max(0.0, last_behind - uncertainty), slowest.seconds + uncertainty
    )


def outcome_text(restart: ManagerRestart) -> str:
    name, polls = restart.manager, restart.polls
    records = pluralize(int(value_at(polls, "records") or 0), "record")
    if restart.crash:
        return f"{name} {'crashed' if restart.crash['stack'] else 'exited'} when it was started on its data"
    if restart.served:
        return f"{name} served all {records} {restart.seconds:.1f}s after its start"
    if polls.get("lacking"):
        return f"{name} still lacked {polls['lacking']} of {records} after its restart"
    if restart.failed:
        return f"{name} did not answer after its restart"
    why = ", because it leaves reads to the leader" if polls.get("result") == "refuses reads" else ""
    return f"the state of {name} was not checked{why}"


def snapshot_text(restart: ManagerRestart) -> str:
    finding = {True: "held a snapshot", False: "held no snapshot", None: "could not be read"}[restart.snapshot]
    return f"snapshots/ {finding} at the kill" + (", whose content was not checked" if restart.snapshot else "")


def example_text(restart: ManagerRestart) -> str:
    """Name a record that the manager lacks, or return ""."""
    if not (record := tree_at(restart.polls, "example")):
        return ""
    name = f"{record['id']} of {record['name']}" if record["kind"] == "container" else record["name"]
    return f"It {'has an outdated version of' if record['outdated'] else 'lacks'} the {record['kind']} {name}."
