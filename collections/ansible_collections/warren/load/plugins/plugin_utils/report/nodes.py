# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Show how a run's load was spread over the nodes, and which node was slowest."""

from __future__ import annotations

import dataclasses
import statistics
from collections import Counter
from collections.abc import Iterator

from ...module_utils.api.timers import HEARTBEAT, WORKER_POLL
from ...module_utils.records.measurements.resources import HollowStats
from ...module_utils.text.units import number, pluralize, truncate_list
from ..measure.entries import Entry, fact, main_fact
from ..measure.rounds import in_rounds
from ..results.model import Results
from .command import global_command

MIN_NODES = 3  # with fewer nodes, there is no median to compare a node with
MAX_NODES = 100_000  # a document that claims more ready nodes is corrupt
NEARLY_ALL = 0.9  # the share of the containers on one node at which a run offers global services


@dataclasses.dataclass(frozen=True)
class SlowestStarts:
    """The seconds from create to running of each node's slowest container."""

    seconds: dict[str, float]
    """By node, slowest first."""
    noise: float
    """The seconds by which two equally fast nodes can differ."""

    @property
    def median(self) -> float:
        return statistics.median(self.seconds.values())

    @property
    def slow(self) -> list[str]:
        """The nodes that are behind the median by more than the noise, slowest first."""
        limit = self.median + self.noise
        return [node for node, seconds in self.seconds.items() if seconds > limit]


def containers_by_node(document: Results) -> list[int]:
    """Return the number of containers on each node, including ready nodes without any. Empty if it is unknown."""
    counts = list(document["measurements"].await_.placement.values())
    if not any(counts) or _truncated(document, "await.placement"):
        return []
    ready = document["measurements"].await_.nodes_ready
    if ready is None:  # no manager answered at the end of the wait
        ready = document["environment"].get("workers_ready", 0)
    return counts + [0] * (ready - len(counts)) if ready <= MAX_NODES else []


def starts(document: Results) -> SlowestStarts | None:
    """Return the nodes' start times, or None if too few nodes have one or the times cannot be trusted."""
    awaited = document["measurements"].await_
    seconds = {node: float(took) for node, took in awaited.start_by_node.items()}
    poll_resolution = awaited.create_to_running_resolution_max.value
    unreliable = awaited.impossible or _truncated(document, "await.start_by_node")
    if len(seconds) < MIN_NODES or poll_resolution is None or unreliable:
        return None
    # A worker finds a container at its next poll, and reports it with its next heartbeat. We see that at our next poll.
    noise = (WORKER_POLL + HEARTBEAT) / (document["environment"].get("clock_factor") or 1.0) + poll_resolution
    # The scheduler serves one node after another, and a node is not slow because it was served last.
    noise += (awaited.scheduling_latency.max.value or 0.0) - (awaited.scheduling_latency.min.value or 0.0)
    return SlowestStarts(dict(sorted(seconds.items(), key=lambda pair: -pair[1])), noise)


def only_global(document: Results) -> bool:
    """Return whether all services of the run were global."""
    return 0 < document["run"].get("per_node", 0) >= document["run"].get("services", 0)


def _truncated(document: Results, path: str) -> bool:
    return any(cut["path"] == f"measurements.{path}" for cut in document.get("truncated", []))


def offer(document: Results) -> str:
    """Return the command that spreads about as many containers over all nodes, if nearly all were on one. Else ""."""
    run, counts = document["run"], containers_by_node(document)
    if run.get("per_node") or len(counts) < 2 or max(counts) < NEARLY_ALL * sum(counts):
        return ""
    return global_command(run, max(1, round((run.get("containers") or sum(counts)) / len(counts))))


def section(document: Results) -> Iterator[Entry]:
    """Yield a few lines that summarize all nodes, however many there are."""
    measurements, counts = document["measurements"], containers_by_node(document)
    if len(counts) < MIN_NODES:
        return
    yield "Nodes"
    # If the load was uneven, a finding says so.
    is_uneven = any(row["id"] == "placement" and row["severity"] != "note" for row in document["findings"])
    make_fact = fact if is_uneven else main_fact
    rounds_text = ", summed over all rounds" if in_rounds(measurements) else ""
    yield make_fact("Containers per Node", counts_text(counts) + rounds_text)
    if slowest := slowest_text(document):
        yield make_fact("Slowest to Start", slowest)
    yield from _missed_deadlines(measurements.hollow)
    cpu = [(row.cpu_share.value, row.name) for row in measurements.resources.workers]
    memory = [(row.rss_peak.value, row.name) for row in measurements.resources.workers]
    for name, rows, unit in (("Worker CPU", cpu, "% of a core"), ("Worker Memory", memory, "MB")):
        usage = [(value, worker) for value, worker in rows if value is not None]
        if len(usage) >= MIN_NODES and not _truncated(document, "resources.workers"):
            (highest, worker), median = max(usage), statistics.median(value for value, _worker in usage)
            yield fact(name, f"median {number(median)}{unit}, most {number(highest)}{unit} ({worker})")


def counts_text(counts: list[int]) -> str:
    """Describe the containers per node, such as ``100 nodes with 0 to 4 containers (median 3), 2 with none``."""
    if min(counts) == max(counts):
        return (
            f"{pluralize(len(counts), 'node')} with {pluralize(counts[0], 'container')}{' each' if counts[1:] else ''}"
        )
    text = f"{len(counts)} nodes with {min(counts)} to {max(counts)} containers (median {statistics.median(counts):g})"
    return text + (f", {counts.count(0)} with none" if 0 in counts else "")


def slowest_text(document: Results) -> str:
    """Name the node that was slowest to run its containers, if it differs by more than noise. Empty if not measured."""
    awaited = document["measurements"].await_
    start_times = starts(document)
    if not start_times:
        return ""
    if idle_nodes := [node for node in awaited.placement if node not in start_times.seconds]:
        return f"{truncate_list(idle_nodes, 3)}, on which no container ran"
    if waiting := awaited.not_running:
        return f"unknown, because {pluralize(waiting, 'container')} never ran"
    longest = number(max(start_times.seconds.values()))
    if not (slow_nodes := start_times.slow):
        return f"none stands out (up to {longest}s)"
    overflow = f", and {len(slow_nodes) - 1} more" if slow_nodes[1:] else ""
    return f"{slow_nodes[0]} ({longest}s, median {number(start_times.median)}s){overflow}"


def _missed_deadlines(hollow: HollowStats) -> Iterator[Entry]:
    missed = sum(map(Counter, hollow.missed_by.values()), Counter[str]())
    # Earlier releases stored the counts of only one process, since its start. Those can differ from the run's total.
    if missed and missed.total() == hollow.missed_deadlines:
        highest = max(missed.values())
        worst_nodes = truncate_list([node for node, count in missed.items() if count == highest], 2)
        yield fact(
            "Missed Deadlines", f"{missed.total()} on {pluralize(len(missed), 'node')}, most {highest} ({worst_nodes})"
        )
