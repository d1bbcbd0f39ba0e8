# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes a snapshot of the resources that a host's processes hold: memory, goroutines, files, databases, containers."""

from __future__ import annotations

import os
import re
import struct
import time
from typing import IO, NamedTuple

from ...records.sampling import Footprint, ProcessFootprint
from ...records.unreadable import UnreadableTally
from ..containers import containerd, containers, runtimes
from ..processes import embedded
from ..processes.targets import Target, base_url, embedded_containerd, find, serves_metrics_page
from ..sampler import metrics_page
from ..system import commands, process_table

PPROF_TIMEOUT = 15.0  # timeout in seconds for a pprof request; a heap request waits for a garbage collection
# Maximum size of a pprof response in bytes. The limit is high because the totals are at the end of a heap profile.
MAX_PPROF_BYTES = 128 << 20
# Number of garbage collections to force before measuring the heap. Go needs at least two to free pooled objects.
FORCED_GC_COUNT = 3
# The name of each kind of profile, as used in warnings about parse errors.
PROFILE_LABELS = {"heap": "the heap profile", "goroutines": "the goroutine profile"}
STATE_DB = "warren.db"
RAFT_LOG_DB = "raft-log.db"
HEAP = re.compile(r"^# HeapAlloc = (\d+)\r?\n", re.MULTILINE)
OBJECTS = re.compile(r"^# HeapObjects = (\d+)\r?\n", re.MULTILINE)
# The layout of a bbolt meta page after its 16-byte header.
# A bbolt file has two meta pages, and the one with the higher transaction id (txid) is current.
META = struct.Struct("<IIIIQQQQQ")  # magic, version, page size, flags, root (page, sequence), free list, pages, txid
PAGE = struct.Struct("<QHHI")  # the header of a bbolt page: id, flags, element count, overflow
MAGIC = 0xED0CDAED
FREELIST = 0x10
NO_FREELIST = (1 << 64) - 1
COUNT_OVERFLOW = 0xFFFF  # if a free list's header has this element count, the real count is in the list's first entry


class DatabaseStats(NamedTuple):
    """The statistics of a bbolt file: its size in bytes, the bytes in used pages, and its transaction count."""

    size: int
    used: int
    transactions: int


def database_stats(path: str) -> DatabaseStats | None:
    """Return the statistics of a bbolt file, or None if it cannot be read or parsed.

    Makes up to three attempts, because the file may be in the middle of a write.
    """
    for _attempt in range(3):
        try:
            with open(path, "rb") as stream:
                stats = read(stream)
        except OSError:
            return None
        if stats is not None:
            return stats
        time.sleep(0.02)
    return None


def read(stream: IO[bytes]) -> DatabaseStats | None:
    """Return the statistics of an open bbolt file, or None if it cannot be parsed. Does not retry."""
    size = os.fstat(stream.fileno()).st_size
    first_meta = _read_meta(stream, 0)
    page_size = first_meta[0] if first_meta else os.sysconf("SC_PAGESIZE")
    metas = [meta for meta in (first_meta, _read_meta(stream, page_size)) if meta]
    if not metas:
        return None
    page_size, freelist, pages, transaction = max(metas, key=lambda meta: meta[3])
    free_pages = 0
    if freelist != NO_FREELIST:
        if freelist * page_size > size:
            return None
        stream.seek(freelist * page_size)
        raw = stream.read(PAGE.size + 8)
        if len(raw) < PAGE.size + 8:
            return None
        _id, flags, count, _overflow = PAGE.unpack(raw[: PAGE.size])
        if not flags & FREELIST:
            return None
        free_pages = struct.unpack("<Q", raw[PAGE.size :])[0] if count == COUNT_OVERFLOW else count
    return DatabaseStats(size, max(0, pages - free_pages) * page_size, transaction)


def _read_meta(stream: IO[bytes], offset: int) -> tuple[int, int, int, int] | None:
    """Parse a bbolt meta page into (page size, freelist page id, page count, transaction id); None if invalid."""
    stream.seek(offset + PAGE.size)
    raw = stream.read(META.size)
    if len(raw) < META.size:
        return None
    magic, _version, page_size, _flags, _root, _sequence, freelist, pages, transaction = META.unpack(raw)
    return (page_size, freelist, pages, transaction) if magic == MAGIC else None


def measure_footprint(targets: list[Target]) -> Footprint:
    """Measure the resources that each target process holds. The heap is measured after a forced garbage collection.

    The result has ``rows`` (one for each running process), ``unavailable`` (messages about what could not be
    measured) and ``unreadable`` (the records that could not be parsed).
    """
    rows, unavailable = [], []
    unreadable = UnreadableTally()
    for target in targets:
        pid, why = find(target)
        if pid is None:
            unavailable.append(f"The footprint of {target.name} is unknown: {why}.")
            continue
        row = _footprint_row(target, pid, unreadable)
        rows.append(row)
        if daemon := embedded.daemon_of(pid):
            rows.append(_usage_row(embedded_containerd(target), daemon))
        if row.containers and row.containers_known is None:
            unavailable.append(f"The containers on the host of {target.name} cannot be counted: ctr did not list them.")
    return Footprint(rows=rows, unavailable=unavailable, unreadable=unreadable.rows(), time=time.time())


def _usage_row(target: Target, pid: int) -> ProcessFootprint:
    usage = process_table.usage(pid)
    return ProcessFootprint(
        name=target.name,
        kind=target.kind,
        pid=pid,
        start=process_table.start_time(pid),
        rss=usage.rss if usage else None,
        private=usage.private if usage else None,
        open_files=usage.open_files if usage else None,
        threads=usage.threads if usage else None,
    )


def _footprint_row(target: Target, pid: int, unreadable: UnreadableTally) -> ProcessFootprint:
    for _collection in range(FORCED_GC_COUNT - 1):
        _pprof_page(target, pid, "heap?gc=1")
    heap_page = _pprof_page(target, pid, "heap?gc=1&debug=1")
    goroutine_page = _pprof_page(target, pid, "goroutine?debug=1")
    databases = _databases(pid)
    containerd_socket = runtimes.containerd_socket_of(pid)
    scan = containers.measure_containers(containerd_socket) if containerd_socket or target.kind == "worker" else None
    goroutine_match = metrics_page.GOROUTINES.match(goroutine_page)
    heap = _search_number(HEAP, heap_page)
    if heap_page and heap is None:
        unreadable.add(PROFILE_LABELS["heap"], heap_page[-1000:], target.name)
    if goroutine_page and goroutine_match is None:
        unreadable.add(PROFILE_LABELS["goroutines"], goroutine_page[:1000], target.name)
    return _usage_row(target, pid) | ProcessFootprint(
        name=target.name,
        kind=target.kind,
        goroutines=int(goroutine_match.group(1)) if goroutine_match else None,
        heap=heap,
        heap_objects=_search_number(OBJECTS, heap_page),
        database=databases[STATE_DB].used if STATE_DB in databases else None,
        database_file=databases[STATE_DB].size if STATE_DB in databases else None,
        raft_log=databases[RAFT_LOG_DB].used if RAFT_LOG_DB in databases else None,
        raft_log_file=databases[RAFT_LOG_DB].size if RAFT_LOG_DB in databases else None,
        log=_file_size(process_table.output_file(pid)),
        containers=scan.count if scan else None,
        containers_known=(
            _known_containers(containerd_socket or containerd.socket_path(), unreadable) if scan else None
        ),
    )


def _pprof_page(target: Target, pid: int, query: str) -> str:
    """Fetch a pprof page of the process as text. Return "" on failure, or if the process serves no pprof pages."""
    if not (target.metrics_url or target.pprof_url) or not serves_metrics_page(target, pid):
        return ""
    try:
        return metrics_page.get(f"{base_url(target)}/{query}", PPROF_TIMEOUT, largest=MAX_PPROF_BYTES)
    except (OSError, ValueError):
        return ""


def _search_number(pattern: re.Pattern[str], text: str) -> int | None:
    match = pattern.search(text)
    return int(match.group(1)) if match else None


def _databases(pid: int) -> dict[str, DatabaseStats]:
    """Return the statistics of Warren's bbolt files that the process has open, by file name."""
    databases: dict[str, DatabaseStats] = {}
    for link, path in (process_table.descriptors(pid) or {}).items():
        name = os.path.basename(path)
        if name in (STATE_DB, RAFT_LOG_DB) and name not in databases:
            # Open the file through /proc/PID/fd, which works even if the process has another mount namespace.
            stats = database_stats(link)
            if stats is not None:
                databases[name] = stats
    return databases


def _known_containers(socket: str, unreadable: UnreadableTally) -> int | None:
    """Return the number of containers in Warren's containerd namespace, running or not; None if ctr fails."""
    argv = ["ctr", "--address", socket, "--namespace", "warren", "containers", "list"]
    if not (listing := commands.output(argv) if os.path.exists(socket) else ""):
        return None
    heading, *rows = listing.splitlines()
    bad_lines = [] if heading.split()[:1] == ["CONTAINER"] else [heading]
    bad_lines += [row for row in rows if not containerd.IDENTIFIER.fullmatch(row.partition(" ")[0])]
    for line in bad_lines:
        unreadable.add(containerd.LIST_OUTPUT_LABEL, line)
    return None if bad_lines else len(rows)


def _file_size(path: str | None) -> int | None:
    try:
        return os.stat(path).st_size if path else None
    except OSError:
        return None
