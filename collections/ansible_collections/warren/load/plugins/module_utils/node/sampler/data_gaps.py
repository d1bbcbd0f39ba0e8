# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Explains to the user why data about a process is missing."""

from __future__ import annotations

from ...records.measurements.processes import ProcessRow
from ..processes import targets, warren_nodes
from ..processes.targets import Target
from . import metrics_page, resource_sampling

LOST = (
    "Errors and warnings in the log of {} were counted only in part: the log was rotated, and some files are gone or "
    "not compressed with gzip. To get a full count, keep more rotated files."
)


def no_data_message(target: Target) -> str:
    """Return a message that explains why a process has no memory and CPU data."""
    _pid, why = targets.find(target)
    sentence = f"Memory and CPU of {target.name} are not known: {why}"
    url = target.metrics_url
    if url:
        try:
            metrics_page.parse_metrics(metrics_page.get(url, resource_sampling.SCRAPE_TIMEOUT))
        except (OSError, ValueError) as error:
            sentence += f", and {url} does not help ({getattr(error, 'strerror', None) or error})"
    return sentence + "."


def is_hybrid(target: Target) -> bool:
    """Return whether the target is a manager that also acts as a worker."""
    pid = targets.find(target)[0] if target.kind == "manager" else None
    return pid is not None and warren_nodes.is_hybrid(pid)


def why_not_found(target: Target) -> str:
    """Return why a manager or worker on a listed host was never sampled, or "" for any other target."""
    # Without a pid file, the target is only an address that the user gave.
    is_listed = target.api_addresses and target.pid_file
    return (targets.find(target)[1] or "it started only after the last sample") if is_listed else ""


def missing_data_notes(target: Target, row: ProcessRow) -> list[str]:
    """Return messages that explain which measurements of a process are missing.

    Each message has the placeholder {} for the process name.
    """
    notes = []
    if row.source == "metrics":
        notes.append(
            f"Only the metrics page {target.metrics_url} is available for {{}}: the process's CPU share, threads, "
            "crashes and log are unknown. To measure them, list the process's host in the inventory."
        )
    elif not row.log and target.kind != "other":
        notes.append(
            "Errors and warnings in the log of {} were not counted: the login user cannot read the log file or "
            "journal, or journalctl failed or timed out. To name the log file, set the host variable "
            "warren_load_log_file."
        )
    if target.metrics_url and row.goroutines is None:
        if row.pid and not targets.serves_metrics_page(target, row.pid):
            notes.append(
                f"Goroutines and metrics of {{}} are not known: {target.metrics_url} belongs to another process "
                "(Warren's HTTP address is fixed, and only one manager per host can listen on it)."
            )
        else:
            notes.append(f"Goroutines and metrics of {{}} are not known: {target.metrics_url} does not answer.")
    return notes
