# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collects diagnostics from a node's processes, logs, ports and disks, and packs them into an archive."""

from __future__ import annotations

import io
import json
import os
import re
import socket
import tarfile
import time
from collections.abc import Mapping
from datetime import datetime
from typing import TypedDict

from ...text import untrusted
from ...text.masking import masked, masked_end
from ..containers import containerd, runtimes
from ..processes import embedded, targets, warren_nodes
from ..sampler import log_lines, metrics_page
from ..system import commands, process_program, process_table
from . import host

CPU_SAMPLE_SECONDS = 0.5  # seconds over which CPU use is measured
HTTP_TIMEOUT = 3.0  # timeout in seconds for fetching a process's metrics or pprof page
MAX_LOG_BYTES = 8 << 20  # maximum bytes that are read from the end of each log
LAST_WORDS_BYTES = 1 << 16  # the same, to quote its last lines
FOREIGN_PAGE = "the port belongs to another process"
# The purpose of each hard-coded Warren port. Ports 8080 and 7946 are not listed, because they are configurable.
PORTS = {"9090": "metrics and profiles", "8000": "the ingress", "6060": "a worker's profiles"}
STAMP = re.compile(rb"(\d{4})[-/](\d\d)[-/](\d\d)[T ](\d\d:\d\d:\d\d)(?:\.\d+)?(Z|[-+]\d\d:?\d\d)?")
STARTED = re.compile(rb"(?:Manager|Worker) is running\.")
TIMESTAMP_TOLERANCE = 2.0  # maximum rounding error of a log line's timestamp, in seconds
SIGNS = {
    "pull": rb"failed to pull image",
    "start": rb"failed to start container|failed to create container",
    "heartbeat": rb"(?:Container|Task) sync error",  # and what is_heartbeat_error() recognises
    "not_leader": rb"node is not the leader|not the leader, current leader",
    "in_use": rb"address already in use|bind: ",
    "bootstrap": rb"bootstrap only works on new clusters",
    "certificate": rb"x509:|tls: |certificate signed by unknown authority",
    "containerd": rb"failed to connect to containerd|failed to dial",
    "leader_changes": rb"entering leader state|entering follower state",
    "panic": rb"^panic: |^fatal error: ",
    "disk": rb"no space left on device",
}


class LogSymptom(TypedDict):
    """The log lines that match one known problem: how many there are, the latest one, and its age in seconds."""

    count: int
    last: str
    age: float | None


class ProcessState(TypedDict, total=False):
    """The current state of one process.

    If the process was not found, ``why`` gives the reason, and ``servers`` the addresses on which it may listen
    instead. If its metrics or pprof endpoint could not be read, ``page`` holds the error message.
    """

    name: str
    kind: str
    pid: int | None
    why: str
    servers: list[str]
    rss: int | None
    log_file: str | None
    signs: dict[str, LogSymptom]
    last_words: list[str]
    goroutines: float | None
    metrics: dict[str, float]
    page: str
    version: str
    node_id: str
    containerd: str
    cpu_share: float | None


class ContainerCounts(TypedDict, total=False):
    """The containers that containerd reports on a host, or the error if it could not be queried."""

    running: int
    stopped: int
    silent: str
    remedy: str  # for that
    unasked: bool  # the login lacks root or ctr
    unreadable: str  # the first line of ctr's output that cannot be parsed


class HostState(TypedDict, total=False):
    """The current state of a host's processes, ports and disk."""

    processes: list[ProcessState]
    ports: dict[str, str]
    disk_free: int
    disk_used: float
    memory_free: int | None
    runtime: str  # why an embedded containerd can start no container there
    containers: ContainerCounts | None
    time: float


def inspect_host(processes: list[targets.Target], path: str, cluster: list[str] | None = None) -> HostState:
    """Return the state of the processes, Warren's ports, and the disk that holds ``path``.

    Process and disk sizes are in bytes, free memory is in MB, and CPU use is in percent of a core.
    """
    rows = [_process_row(*lookup) for lookup in targets.find_all(processes, cluster)]
    if sum(row["kind"] == "worker" for row in rows[: len(processes)]) == 1 and any(row["containerd"] for row in rows):
        # The host's one listed worker may be a hybrid manager, or several processes.
        rows = [row for row in rows if row["pid"] or row["kind"] != "worker"]
    sockets = {row["containerd"] for row in rows if row["containerd"] and (cluster or row["kind"] == "worker")}
    if not sockets and any(row["kind"] == "worker" for row in rows):
        own_sockets = (embedded.socket_of(target.pid_file or "") for target in processes)
        sockets = {next(filter(None, own_sockets), containerd.socket_path())}
    cpu_before = {row["pid"]: _cpu_seconds(row["pid"]) for row in rows if row["pid"]}
    time.sleep(CPU_SAMPLE_SECONDS if cpu_before else 0)
    for row in rows:
        before, after = (cpu_before[row["pid"]], _cpu_seconds(row["pid"])) if row["pid"] else (None, None)
        row["cpu_share"] = (
            None if before is None or after is None else round(100 * (after - before) / CPU_SAMPLE_SECONDS, 1)
        )
    folder = path
    while not os.path.isdir(folder):
        folder = os.path.dirname(folder) or "/"
    disk = os.statvfs(folder)
    return {
        "processes": rows,
        "ports": {port: _port_owner(int(port), [row["pid"] for row in rows if row["pid"]]) for port in PORTS},
        "disk_free": disk.f_bavail * disk.f_frsize,
        "disk_used": round(100 * (1 - disk.f_bavail / max(1, disk.f_blocks)), 1),
        "memory_free": host.memory()[1],
        "runtime": _runtime_problem(rows) if any(map(embedded.is_socket, sockets)) else "",
        "containers": _container_counts(sockets) if sockets else None,
        "time": time.time(),
    }


def _runtime_problem(rows: list[ProcessState]) -> str:
    """Make the checks that precede the start of a node. Return a clause about the first that fails, or ""."""
    if missing := embedded.missing_programs():
        return f"it lacks {' and '.join(missing)}"
    pids = (pid for row in rows if (pid := row["pid"]) and embedded.is_socket(row["containerd"]))
    mismatches = (embedded.shim_mismatch(embedded.version_in(process_program.of(pid).readable)) for pid in pids)
    return next(filter(None, mismatches), "")


def _container_counts(sockets: set[str]) -> ContainerCounts:
    bad_lines: list[str] = []
    states: list[str] = []
    for address in sockets:
        if not containerd.can_ask(address):
            is_down = os.geteuid() == 0 and not containerd.is_listening(address)
            return _silence(address, f"nothing listens on {address}") if is_down else {"unasked": True}
        try:
            states += containerd.container_states(address, on_unreadable=bad_lines.append).values()
        except containerd.ContainerdError as error:
            return _silence(address, str(error))
    if bad_lines:
        return {"unreadable": log_lines.format_line(bad_lines[0]) or "an empty list"}
    return {"running": states.count(containerd.RUNNING), "stopped": states.count(containerd.STOPPED)}


def _silence(address: str, reason: str) -> ContainerCounts:
    return {"silent": reason, "remedy": containerd.how_to_start(address)}


def _process_row(target: targets.Target, pid: int | None, why: str) -> ProcessState:
    usage = process_table.usage(pid) if pid else None
    log = log_lines.find_log(target.log_file, pid, target.kind)
    row: ProcessState = {
        "name": target.name,
        "kind": target.kind,
        "pid": pid,
        "why": why,
        "servers": [] if pid else targets.other_servers(target),
        "rss": usage.rss if usage else None,
        "log_file": log,
        "signs": _find_symptoms(log, pid) if log else {},
        "last_words": _last_log_lines(log) if log and not pid else [],
        "goroutines": None,
        "metrics": {},
        "page": "",
        "version": "",
        "node_id": warren_nodes.command(pid).node_id if pid else "",
        "containerd": runtimes.containerd_socket_of(pid) if pid else "",
    }
    if pid and target.kind in ("manager", "worker"):
        program, _why = host.identify_program(pid)
        row["version"] = program["version"] if program else ""
    if pid and not targets.serves_metrics_page(target, pid):
        row["page"] = FOREIGN_PAGE
        return row
    if pid and target.metrics_url:
        try:
            row["metrics"] = metrics_page.parse_metrics(metrics_page.get(target.metrics_url, HTTP_TIMEOUT))
            row["goroutines"] = row["metrics"].get("go_goroutines")
        except (OSError, ValueError) as error:
            row["page"] = str(error)
    if pid and target.pprof_url:
        try:
            row["goroutines"] = metrics_page.parse_goroutine_count(
                metrics_page.get(target.pprof_url, HTTP_TIMEOUT, first_line=True)
            )
        except (OSError, ValueError) as error:
            row["page"] = str(error)
    return row


def _cpu_seconds(pid: int) -> float | None:
    usage = process_table.usage(pid)
    return usage.cpu if usage else None


def _port_owner(port: int, pids: list[int]) -> str:
    """Return "ours" if one of ``pids`` listens on the local port, "other" if another process does, or else "free"."""
    if any(map(warren_nodes.is_in_sandbox_network, pids)):
        return "free"  # the host's ports do not matter to it
    try:
        socket.create_connection(("127.0.0.1", port), timeout=0.5).close()
    except OSError:
        return "free"
    return "ours" if any(process_table.is_listening(pid, port) is not False for pid in pids) else "other"


def _find_symptoms(path: str, pid: int | None) -> dict[str, LogSymptom]:
    """Search a log for the symptoms of known problems, and return those found, by name.

    Each symptom has the number of matching lines, the latest matching line, and that line's minimum age in seconds
    (None if unknown).
    """
    lines = _recent_lines(path, pid)
    symptoms: dict[str, LogSymptom] = {}
    for name, pattern in SIGNS.items():
        search = re.compile(pattern).search
        is_heartbeat = name == "heartbeat"
        if matches := [
            (line, age) for line, age in lines if search(line) or (is_heartbeat and log_lines.is_heartbeat_error(line))
        ]:
            latest_line, age = matches[0]
            symptoms[name] = {
                "count": len(matches),
                "last": log_lines.format_line(latest_line.decode("utf-8", "replace")),
                "age": age,
            }
    return symptoms


def _recent_lines(path: str, pid: int | None) -> list[tuple[bytes, float | None]]:
    """Return a log's lines with their ages in seconds, newest first.

    If the process is running, lines from before its start are omitted. A line without a timestamp gets the age of the
    following line; for the last line, the file's mtime is used.
    """
    now = time.time()
    process_age = process_table.age(pid) if pid else None
    written_at = os.path.getmtime(path) if os.path.isfile(path) else None
    lines = []
    for line in reversed(log_lines.tail(path, MAX_LOG_BYTES).splitlines()):
        written_at = _timestamp(line) or written_at
        age = None if written_at is None else max(0.0, round(now - written_at, 1))
        predates_process = age and process_age is not None and age > process_age + TIMESTAMP_TOLERANCE
        if (pid and STARTED.match(line)) or predates_process:
            break
        lines.append((line, age))
    return lines


def _timestamp(line: bytes) -> float | None:
    """Return a log line's Unix time, from a leading timestamp or the JSON field `time`; None if it has neither."""
    match = STAMP.search(line, 0, 48) or STAMP.match(line.partition(b'"time":"')[2])
    if match is None:
        return None
    year, month, day, clock, zone = (part.decode() for part in match.groups(b""))
    zone = "+00:00" if zone == "Z" else zone and f"{zone[:3]}:{zone[-2:]}"
    try:
        return datetime.fromisoformat(f"{year}-{month}-{day}T{clock}{zone}").timestamp()
    except (ValueError, OverflowError):
        return None


def _last_log_lines(path: str) -> list[str]:
    return [log_lines.format_line(line) for line in _masked_end(path, LAST_WORDS_BYTES).splitlines()[-3:]]


def _masked_end(path: str, size: int) -> str:
    return masked_end(lambda count: log_lines.tail(path, count), size)


def _log_files(name: str, log: str) -> dict[str, str]:
    """Return a process's log and the newest of its rotated files, by their names in an archive."""
    rotated = [file for file in log_lines.rotated_files(log) if not file.endswith(log_lines.PACKED)]
    return {f"{name}.log": log, **{f"{name}.log.1": file for file in rotated[-1:]}}


def _add_logs(archive: tarfile.TarFile, files: Mapping[str, str]) -> None:
    for name, file in files.items():
        if text := _masked_end(file, MAX_LOG_BYTES):
            _add_masked(archive, name, text)


def pack_recent_logs(processes: list[targets.Target], max_age: float, target: str) -> None:
    """Write an archive of the processes' logs, without those that earlier clusters left. Raises OSError.

    A file is packed if it was written in the last ``max_age`` seconds, or is the log of a process with a pid file.
    """
    with tarfile.open(target, "w:gz", compresslevel=1) as archive:
        for process in processes:
            current = process.log_file if process.pid_file and os.path.exists(process.pid_file) else None
            files = _log_files(process.name, process.log_file).items() if process.log_file else ()
            _add_logs(archive, {name: file for name, file in files if file == current or _is_recent(file, max_age)})


def _is_recent(path: str, max_age: float) -> bool:
    return os.path.isfile(path) and time.time() - os.path.getmtime(path) <= max_age


def pack(processes: list[targets.Target], host_state: HostState, target: str, only_logs: bool = False) -> None:
    """Write an archive of logs, metrics, goroutine dumps and disk usage, with secrets masked. Raises OSError."""
    fd = os.open(target, os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o600)
    with open(fd, "wb") as raw, tarfile.open(fileobj=raw, mode="w:gz") as archive:
        for row in host_state["processes"]:
            if log := row["log_file"]:
                _add_logs(archive, _log_files(row["name"], log))
        if only_logs:
            return
        pids = {row["name"]: row["pid"] for row in host_state["processes"]}
        for process in processes:
            is_own = targets.serves_metrics_page(process, pids.get(process.name))
            for name, url in _page_urls(process).items():
                try:
                    page = metrics_page.get(url, HTTP_TIMEOUT) if is_own else f"{url}: {FOREIGN_PAGE}\n"
                    _add_to_archive(archive, f"{process.name}.{name}", page)
                except (OSError, ValueError) as error:
                    _add_to_archive(archive, f"{process.name}.{name}", f"{url}: {error}\n")
        _add_to_archive(archive, "disk.txt", commands.output(["df", "-h"]) + commands.output(["df", "-i"]))
        running_pids = [row["pid"] for row in host_state["processes"] if row["pid"]]
        _add_to_archive(archive, "processes.txt", _ps_output(running_pids))
        _add_to_archive(archive, "sockets.txt", _filter_sockets(running_pids, commands.output(["ss", "-lntup"])))
        seen = untrusted.clean(host_state, lambda text: masked(untrusted.sanitise_text(text)))
        _add_masked(archive, "seen.json", json.dumps(seen, indent=1))


def _ps_output(pids: list[int]) -> str:
    """Return the ps output for the given pids only, to keep the machine's other processes private."""
    if not pids:
        return ""
    return commands.output(["ps", "-ww", "-o", "pid,ppid,rss,time,etime,args", "-p", ",".join(map(str, pids))])


def _filter_sockets(pids: list[int], ss_output: str) -> str:
    """Filter the output of `ss`, keeping the sockets of ``pids`` and any others on Warren's ports.

    The names of other processes are removed.
    """
    head, *rows = ss_output.splitlines() or [""]
    kept_rows = [head]
    for row in rows:
        if any(f"pid={pid}," in row for pid in pids):
            kept_rows.append(row)
        elif re.search(rf":(?:{'|'.join(PORTS)})\s", row):
            kept_rows.append(row.partition("users:")[0].rstrip() + " another process")
    return "\n".join(kept_rows) + "\n"


def _page_urls(process: targets.Target) -> dict[str, str]:
    if process.metrics_url:
        base = process.metrics_url.rsplit("/", 1)[0]
        return {"metrics": process.metrics_url, "goroutines": f"{base}/debug/pprof/goroutine?debug=2"}
    if process.pprof_url:
        return {"goroutines": process.pprof_url.replace("debug=1", "debug=2")}
    return {}


def _add_to_archive(archive: tarfile.TarFile, name: str, text: str) -> None:
    _add_masked(archive, name, masked(untrusted.sanitise_text(text)))


def _add_masked(archive: tarfile.TarFile, name: str, text: str) -> None:
    content = text.encode("utf-8", "replace")
    entry = tarfile.TarInfo(name)
    entry.size, entry.mtime, entry.mode = len(content), int(time.time()), 0o600
    archive.addfile(entry, io.BytesIO(content))
