# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The logs of the nodes that a red run keeps in its results folder."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from pathlib import Path

from ...module_utils.records.measurements.endings import WatchedStop
from ...module_utils.records.measurements.processes import ProcessRow
from ...module_utils.text import untrusted
from ...module_utils.text.masking import Secrets
from .file_masking import mask_file_content
from .history_entries import CountEntry, FaultEntry, MoveEntry, RecordEntry
from .model import Results
from .run_folders import prepare, write

FOLDER = "logs"
OVERLAP = 500  # the characters by which the end of a kept log is found in a later copy
# The figures of which objectives judge, or findings name, the worst process.
_FIGURES: tuple[Callable[[ProcessRow], float | None], ...] = (
    lambda row: row.rss_peak.value,
    lambda row: row.growth.rate.value,
    lambda row: row.log.error,
    lambda row: row.cpu_share.value,
    lambda row: row.open_files_growth.value,
    lambda row: row.goroutines_growth.value,
    lambda row: row.log.warning,
)


def kept(document: Results) -> list[str]:
    """Return the paths of a run's kept logs, relative to its folder."""
    return [path for path in document["files"] if path.startswith(f"{FOLDER}/")]


def kept_copy(kept_logs: Collection[str], node: str) -> str:
    """Say where the results have a node's log, or return "" if they do not."""
    return f"{path_of(node)} in the results" if path_of(node) in kept_logs else ""


def path_of(node: str) -> str:
    return f"{FOLDER}/{node}.log"


def add_stop(folder: Path, node: str, stop: WatchedStop, secrets: Secrets) -> None:
    """Add what a node logged at its stop to its kept log, or begin that. Raises OSError or ResultsError."""
    path = folder / path_of(node)
    kept_text = path.read_text(encoding="utf-8") if path.exists() else ""
    later = stop.log_before.rpartition(kept_text[-OVERLAP:])[2] if kept_text else stop.log_before
    text = untrusted.sanitise_text(kept_text + later + stop.log_after)
    prepare(path.parent)
    write(path, mask_file_content(path.name, text.encode("utf-8", "replace"), secrets))


def place(kept_logs: Collection[str], node: str, path: str, host: str) -> str:
    """Say where a node's log can be read: in the run's results, or else at ``path`` on its host."""
    return kept_copy(kept_logs, node) or (f"{path} on {host or node}" if path else "")


def named_nodes(document: Results) -> Iterator[str]:
    """Yield the nodes that the problems of a run name, the most telling first. A name may repeat."""
    measurements = document["measurements"]
    yield from (crash.node for crash in measurements.start_crashes)
    yield from measurements.resources.crashed_nodes
    yield from (row.node for row in measurements.resources.containerds if row.ended or row.restarts)
    yield from (row.name for row in measurements.resources.others if row.ended)
    yield from measurements.workers.lost_names
    yield from (fault.target for fault in measurements.faults.faults)
    for history in document.get("histories", {}).values():
        yield history["subject"]
        yield from (error.worker for error in history["said"] if error.worker)
        for entry in history["entries"]:
            if isinstance(entry, CountEntry):
                yield from (group.node for group in entry.records)
            elif isinstance(entry, (RecordEntry, FaultEntry, MoveEntry)) and entry.node:
                yield entry.node
    for reason in measurements.failed_starts.reasons:
        yield from reason.processes
    yield from (log.name for log in measurements.failed_starts.logs)
    yield from measurements.retired.nodes
    yield from (row.node for row in measurements.unstartable.containers if row.outcome == "overdue")
    hosts = {row.host for row in measurements.containers.deaths} | {row.host for row in measurements.containers.silent}
    yield from (row.name for row in measurements.resources.workers if row.host in hosts)
    yield from (row.process for row in measurements.leaks.held if row.grew)
    yield from (waste.process for waste in measurements.cost.waste)


def worst_workers(document: Results) -> Iterator[str]:
    """Yield the worker with the highest value of each figure in which the workers differ."""
    for figure in _FIGURES:
        values = {row.name: figure(row) or 0.0 for row in document["measurements"].resources.workers}
        if len(set(values.values())) > 1:
            yield max(values, key=values.__getitem__)
