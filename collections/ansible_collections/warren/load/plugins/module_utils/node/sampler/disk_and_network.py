# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the performance of a manager's data disk, and the round-trip time to the other managers."""

from __future__ import annotations

import contextlib
import os
import re
import socket
import statistics
import tempfile
import time
from collections.abc import Mapping

from ...records.figures import Figure
from ...records.measurements.processes import DiskUse, MetricRange
from ..system import process_table
from . import data_folder
from .row_figures import measurement, megabytes

# The metrics that the sampler records for a manager's disk, all in bytes.
FREE, WRITTEN = "disk_free_bytes", "disk_written_bytes"
DATABASE, RAFT_LOG = "database_bytes", "raft_log_bytes"
SIZES = {"warren.db": DATABASE, "raft-log.db": RAFT_LOG}
METRICS = (FREE, WRITTEN, *SIZES.values(), data_folder.GROWTH, data_folder.REWRITTEN)
SYNCS = 30
PAGE = b"\x01" * 4096
CONNECTS = 5
TIME_LIMIT = 2.0  # maximum seconds to spend on one measurement of disk sync time or round-trip time


def data_files(pid: int) -> dict[str, str]:
    """Return ``{file name: path}`` for a manager's database files. The paths are valid from any mount namespace."""
    paths = {os.path.basename(path): path for path in (process_table.descriptors(pid) or {}).values()}
    return {name: f"{process_table.PROC}/{pid}/root{path}" for name, path in paths.items() if name in SIZES}


def usage(pid: int, files: Mapping[str, str]) -> dict[str, int]:
    """Return a process's free disk space, bytes written and database sizes, omitting any that cannot be read."""
    metrics = {}
    for name, path in files.items():
        with contextlib.suppress(OSError):
            metrics[SIZES[name]] = os.stat(path).st_size
            disk = os.statvfs(path)
            metrics[FREE] = disk.f_bavail * disk.f_frsize
    counters = process_table.read_text(os.path.join(process_table.PROC, str(pid), "io"))
    if written := re.search(r"^write_bytes: (\d+)$", counters, re.MULTILINE):
        metrics[WRITTEN] = int(written[1])
    return metrics


def measure_sync_times(pid: int) -> list[float]:
    """Time repeated one-page writes and syncs on the manager's data disk, and return the durations in ms.

    This mimics what each database commit does.
    """
    times: list[float] = []
    files = data_files(pid)
    if not files:
        return times
    folder, deadline = os.path.dirname(min(files.values())), time.monotonic() + TIME_LIMIT
    with contextlib.suppress(OSError), tempfile.TemporaryFile(buffering=0, dir=folder) as file:
        while len(times) < SYNCS and (began := time.monotonic()) < deadline:
            os.pwrite(file.fileno(), PAGE, 0)
            os.fdatasync(file.fileno())
            times.append(1e3 * (time.monotonic() - began))
    return times


def parse_address(address: str) -> tuple[str, int]:
    """Split ``host:port``. Raises ValueError."""
    host, _colon, port = address.rpartition(":")
    if not (host.strip("[]") and port.isdecimal() and 0 < int(port) < 1 << 16):
        raise ValueError(f"{address!r} is not host:port")
    return host.strip("[]"), int(port)


def measure_round_trip(address: str) -> float | None:
    """Return the median duration in ms of a TCP handshake with ``host:port``, or None if no connection succeeds."""
    times: list[float] = []
    with contextlib.suppress(OSError, ValueError):
        # A host name can resolve to several addresses, so find one that answers before starting the timing.
        with socket.create_connection(parse_address(address), TIME_LIMIT) as probe:
            family, peer = probe.family, probe.getpeername()
        deadline = time.monotonic() + TIME_LIMIT
        while len(times) < CONNECTS and time.monotonic() < deadline:
            with socket.socket(family) as connection:
                connection.settimeout(TIME_LIMIT)
                began = time.monotonic()
                connection.connect(peer)
                times.append(1e3 * (time.monotonic() - began))
    return round(statistics.median(times), 3) if times else None


def disk_row(syncs: list[float], metrics: Mapping[str, MetricRange], restarts: int) -> DiskUse:
    """Summarize a process's disk sync times and disk usage during a run as a result row."""
    row = DiskUse()
    if syncs:
        row.sync_p50 = measurement(statistics.median(syncs), "ms", len(syncs), 3)
        row.sync_max = measurement(max(syncs), "ms", len(syncs), 3)
    if FREE in metrics:
        row.free = megabytes(metrics[FREE].end, 1)
    if WRITTEN in metrics and not restarts:  # a restart resets the counter
        row.written = megabytes(metrics[WRITTEN].end - metrics[WRITTEN].start, 1)
    if DATABASE in metrics:
        row.database = megabytes(metrics[DATABASE].max, 1)
    if RAFT_LOG in metrics:
        row.raft_log = megabytes(metrics[RAFT_LOG].max, 1)
    if data_folder.GROWTH in metrics:
        row.folder_growth = megabytes(metrics[data_folder.GROWTH].max, 1)
    return row


def largest_files(metrics: Mapping[str, MetricRange], metric: str) -> dict[str, Figure]:
    """Return the files of a data folder that have the highest values of a metric of data_folder.py."""
    prefix = f"{metric}:"
    sizes = sorted(((values.max, name[len(prefix) :]) for name, values in metrics.items() if name.startswith(prefix)))
    return {name: megabytes(size, 1) for size, name in reversed(sizes[-data_folder.FILES_SHOWN :])}


def free_megabytes(path: str) -> Figure | None:
    """Return the space that is free now on the disk of ``path``."""
    try:
        disk = os.statvfs(path)
    except OSError:
        return None
    return megabytes(disk.f_bavail * disk.f_frsize, 1)
