# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a node's process table: pids, start times, memory and CPU use. Uses /proc on Linux, and ps elsewhere."""

from __future__ import annotations

import ipaddress
import itertools
import os
import re
import sys
import time
from dataclasses import dataclass

from . import addresses, commands

PROC = "/proc"
MAX_READ_CHARS = 16 << 20  # maximum characters that read_text() returns
READ_CHUNK_CHARS = 1 << 16  # characters that read_text() reads at a time
PAGE = os.sysconf("SC_PAGE_SIZE")
TICKS = os.sysconf("SC_CLK_TCK")


@dataclass(frozen=True)
class Usage:
    """A process's resource use at one moment. Memory is in bytes and CPU time in seconds; None means unknown.

    ``start`` is the process's start time. ``private`` is its anonymous memory, which is the only kind that can
    leak, because the kernel can reclaim file-backed pages.
    """

    pid: int
    start: str
    rss: int
    private: int | None
    cpu: float | None
    open_files: int | None
    threads: int | None
    source: str


@dataclass(frozen=True)
class Socket:
    """A listening or connected socket. ``link`` is the form in which /proc/PID/fd shows it, `socket:[INODE]`."""

    local: str
    remote: str
    listening: bool
    user_id: int
    link: str


def read_text(path: str) -> str:
    """Return a file's text, truncated if it is very long, or "" if the file cannot be read."""
    try:
        with open(path, encoding="utf-8", errors="replace") as stream:
            # Read in chunks: the kernel rejects reads of several MB from files in /proc/sys.
            return "".join(
                itertools.islice(iter(lambda: stream.read(READ_CHUNK_CHARS), ""), MAX_READ_CHARS // READ_CHUNK_CHARS)
            )
    except OSError:
        return ""


def has_proc() -> bool:
    """Return whether the host has a Linux-style /proc."""
    return os.path.exists(os.path.join(PROC, "self", "stat"))


def start_time(pid: int) -> str | None:
    """Return a process's start time as an opaque string (kernel ticks, or ps's date), or None if it is not running.

    With the pid, the start time identifies a process within this boot. A zombie counts as not running.
    """
    if has_proc():
        fields = _stat_fields(pid)
        if fields is None or fields[0] in ("Z", "X"):
            return None
        return fields[19]
    row = _ps(pid, "stat=,lstart=")
    if row is None or row.startswith("Z"):
        return None
    return " ".join(row.split()[1:]) or None


def age(pid: int) -> float | None:
    """Return the seconds since the process started, or None if it has exited or there is no /proc."""
    start = start_time(pid) if has_proc() else None
    uptime = read_text(os.path.join(PROC, "uptime")).split()
    return float(uptime[0]) - int(start) / TICKS if start and uptime else None


def boot_id() -> str:
    """Return the unique id of the current boot, or "" if the system has none."""
    if has_proc():
        return read_text(os.path.join(PROC, "sys/kernel/random/boot_id")).strip()
    return commands.output(["sysctl", "-n", "kern.bootsessionuuid"]).strip()


def machine_id() -> str:
    """Return an id for this machine, built from the boot id and the pid namespace.

    A pid is meaningful only to processes with the same machine id. Containers on one machine get different ids.
    """
    return f"{boot_id()} {_readlink(os.path.join(PROC, 'self/ns/pid'))}".strip()


def is_running(pid: int, start: str, boot: str = "") -> bool:
    """Return whether the process with this pid and start time (and boot id, if given) is running."""
    return start_time(pid) == start and boot in ("", boot_id())


def can_signal(pid: int) -> bool:
    """Return whether a process with this pid exists, and this user may signal it."""
    try:
        os.kill(pid, 0)
    except OSError:
        return False
    return True


def is_hidden(pid: int) -> bool:
    """Return whether a process with this pid exists, but is hidden from us by /proc's hidepid mount option."""
    if pid <= 0 or not has_proc() or _stat_fields(pid) is not None:
        return False
    try:
        os.kill(pid, 0)
    except PermissionError:
        return True
    except (ProcessLookupError, OverflowError):
        pass
    return False


def may_be_running(pid: int, start: str) -> bool:
    """Return whether the process is running, or might be because /proc's hidepid option hides its pid from us."""
    return is_running(pid, start) or is_hidden(pid)


# Holds the pid of an interrupted ansible-playbook that only waits for the cleanup of its run.
ENDED_OWNER = "WARREN_LOAD_ENDED_OWNER"


def owner_alive(owner_machine: str, pid: int, start: str) -> bool | None:
    """Return whether the process that owns a lock or a run may still be running.

    ``owner_machine`` is the value that machine_id() returned in that process. Returns None if no pid is given, or if
    the process belongs to another machine or container and so cannot be checked.
    """
    if not pid or owner_machine != machine_id():
        return None
    return os.environ.get(ENDED_OWNER) != str(pid) and may_be_running(pid, start)


def user_ids(pid: int) -> set[int]:
    """Return all user ids of a process (real, effective and so on), or an empty set if it has exited.

    A setuid program such as `su` has two: root, and the user who started it.
    """
    if has_proc():
        match = re.search(r"^Uid:\s(.+)$", read_text(os.path.join(PROC, str(pid), "status")), re.MULTILINE)
        return {int(word) for word in match[1].split()} if match else set()
    return {int(word) for word in (_ps(pid, "uid=,ruid=") or "").split()}


def is_trusted(pid: int) -> bool:
    """Return whether the process is trusted, meaning that each of its user ids is root or the current user."""
    uids = user_ids(pid)
    return bool(uids) and uids <= {0, os.geteuid()}


def environment(pid: int) -> list[bytes]:
    """Return a process's initial environment; empty if it is unreadable or the process belongs to another user."""
    try:
        with open(os.path.join(PROC, str(pid), "environ"), "rb") as stream:
            content = stream.read()
    except OSError:
        return []
    # The owner is checked last, because that is slower, and most processes are kernel threads without an environment.
    if not content or user_ids(pid) != {os.geteuid()}:
        return []
    return content.split(b"\0")


def command_line(pid: int) -> list[str]:
    """Return a process's command line as a list; empty if the process has exited or is hidden."""
    if has_proc():
        try:
            with open(os.path.join(PROC, str(pid), "cmdline"), "rb") as stream:
                raw = stream.read()
        except OSError:
            return []
        return [part.decode("utf-8", "replace") for part in raw.rstrip(b"\0").split(b"\0")] if raw else []
    row = _ps(pid, "command=")
    return row.split() if row else []


def working_dir(pid: int) -> str:
    """Return a process's working directory, or "" if it cannot be read."""
    return _readlink(os.path.join(PROC, str(pid), "cwd"))


def all_arguments() -> dict[int, list[str]]:
    """Return the command line of every process as a list, by pid. Without /proc, this runs ps once."""
    if has_proc():
        return {pid: command_line(pid) for pid in pids()}
    rows = map(str.split, commands.output(["ps", "-axww", "-o", "pid=", "-o", "command="]).splitlines())
    return {int(row[0]): row[1:] for row in rows if row and row[0].isdigit()}


def command_lines() -> dict[int, str]:
    """Return the command line of every process as text, by pid."""
    return {pid: " ".join(argv) for pid, argv in all_arguments().items()}


def parent(pid: int) -> int | None:
    """Return the pid of a process's parent, or None if unknown."""
    if has_proc():
        fields = _stat_fields(pid)
        return int(fields[1]) if fields else None
    row = _ps(pid, "ppid=")
    return int(row) if row and row.strip().isdecimal() else None


def read_process_table() -> dict[int, tuple[str, int]]:
    """Return ``{pid: (name, parent's pid)}``, with names cut to 15 characters; empty without /proc."""
    processes: dict[int, tuple[str, int]] = {}
    for pid in pids() if has_proc() else []:
        text = read_text(os.path.join(PROC, str(pid), "stat"))
        begin, end = text.find("("), text.rfind(")")
        if end > 0:
            processes[pid] = text[begin + 1 : end], int(text[end + 2 :].split(None, 2)[1])
    return processes


def children(processes: dict[int, tuple[str, int]] | None = None) -> dict[int, list[int]]:
    """Map each pid to the pids of its children. ``processes`` defaults to the current process table."""
    tree: dict[int, list[int]] = {}
    for pid, (_name, parent_pid) in (read_process_table() if processes is None else processes).items():
        tree.setdefault(parent_pid, []).append(pid)
    return tree


def with_descendants(roots: list[int], tree: dict[int, list[int]] | None = None) -> list[int]:
    """Return the given pids and all their descendants, parents first. ``tree`` defaults to children()."""
    tree = children() if tree is None else tree
    family: list[int] = []
    waiting = list(roots)
    while waiting:
        pid = waiting.pop()
        family.append(pid)
        waiting += tree.get(pid, [])
    return family


def pids() -> list[int]:
    """Return all pids that are visible to the current user, sorted."""
    if has_proc():
        return sorted(int(name) for name in os.listdir(PROC) if name.isdigit())
    return sorted(int(word) for word in commands.output(["ps", "-axo", "pid="]).split() if word.isdigit())


def usage(pid: int) -> Usage | None:
    """Return a process's memory, CPU time, open files and threads; None if it has exited or they cannot be parsed."""
    try:
        return parse_usage(pid)
    except ValueError:
        return None


def parse_usage(pid: int) -> Usage | None:
    """Return a process's resource use, or None if it has exited.

    Unlike usage(), raises ValueError if the data cannot be parsed. The message contains the raw data.
    """
    return _usage_from_proc(pid) if has_proc() else _usage_from_ps(pid)


def read_thread_files(pid: int, name: str) -> list[str]:
    """Return the text of /proc/PID/task/TID/``name`` for each thread of a process; empty if they cannot be listed."""
    folder = os.path.join(PROC, str(pid), "task")
    try:
        return [read_text(os.path.join(folder, thread, name)) for thread in os.listdir(folder)]
    except OSError:
        return []


def cpu_wait_seconds(pid: int) -> float | None:
    """Return the total seconds that a process's threads have waited for a CPU, or None if unknown."""
    schedstats = [text.split() for text in read_thread_files(pid, "schedstat")]
    nanoseconds = [int(fields[1]) for fields in schedstats if len(fields) == 3]  # skip threads that have just exited
    return sum(nanoseconds) / 1e9 if nanoseconds else None


def cpu_seconds_with_children(pid: int) -> float:
    """Return the CPU time of a process and of the children that it has waited for, or 0 if it is unknown."""
    return sum(int(ticks) for ticks in (_stat_fields(pid) or [])[11:15] if ticks.isdecimal()) / TICKS


def cpu_clock(pid: int) -> float | None:
    """Return the CPU seconds that a process has used, from its high-resolution CPU clock; None if unavailable."""
    if sys.platform != "linux" or pid <= 0:
        return None
    try:
        # Python lacks clock_getcpuclockid(3), so compute the clock id in the same way as that function.
        return time.clock_gettime(~pid << 3 | 2)
    except (OSError, OverflowError):
        return None


def is_runnable(pid: int) -> bool | None:
    """Return whether any thread of the process is running or waiting for a CPU right now; None if unknown."""
    states = [stat.rpartition(") ")[2][:1] for stat in read_thread_files(pid, "stat") if stat]
    return "R" in states if states else None


def machine_cpu_seconds() -> float | None:
    """Return the CPU seconds that the whole machine has used since boot, or None without /proc/stat."""
    times = _cpu_times()
    if not times:
        return None
    user, nice, system, _idle, _waiting, *interrupts, _stolen = times
    return sum((user, nice, system, *interrupts))


def steal_seconds() -> float | None:
    """Return the CPU seconds that the hypervisor has withheld since boot (steal time), or None without /proc/stat."""
    times = _cpu_times()
    return times[7] if times else None


def _cpu_times() -> list[float]:
    """Return the first eight columns of the `cpu` line of /proc/stat, in seconds; empty if unavailable."""
    fields = read_text(os.path.join(PROC, "stat")).partition("\n")[0].split()[1:9]
    return [int(word) / TICKS for word in fields] if len(fields) == 8 and all(map(str.isdecimal, fields)) else []


def count_open_files(pid: int) -> int | None:
    """Return the number of files that a process has open; None if access is denied or there is no /proc."""
    folder = os.path.join(PROC, str(pid), "fd")
    try:
        # Since Linux 6.2, the size of /proc/PID/fd is the number of open files, which is cheaper than listing them.
        return os.stat(folder).st_size or len(os.listdir(folder))
    except OSError:
        return None


def is_listening(pid: int, port: int, host: str = "") -> bool | None:
    """Return whether the process listens on a TCP port in our network namespace.

    Returns None if nothing listens on the port, or if the process's sockets cannot be read. If ``host`` is an IP
    address, only sockets that accept connections to that address count.
    """
    sockets = _listening_sockets(port, host=host)
    return _has_socket(pid, sockets) if sockets else None


def listener_pid(port: int, *, datagrams: bool = False, host: str = "") -> int | None:
    """Return the pid of the process that listens on a port in our network namespace, or None if none is visible."""
    sockets = _listening_sockets(port, datagrams, host)
    return next((pid for pid in pids() if _has_socket(pid, sockets)), None) if sockets else None


def has_hidden_listener(port: int, host: str = "") -> bool:
    """Return whether the port has a listener whose process we lack permission to see."""
    return bool(_listening_sockets(port, host=host)) and listener_pid(port, host=host) is None


def listen_addresses(port: int) -> list[str]:
    """Return the addresses, as ``host:port``, of the sockets that listen on a TCP port in our network namespace."""
    return [sock.local for sock in _read_sockets("self", port=port) if sock.listening]


def tcp_sockets(pid: int) -> tuple[list[Socket], bool]:
    """Return ``(sockets, exact)``: a process's listening and connected TCP sockets, and whether all are its own.

    If the process's open files cannot be read, ``exact`` is False, and ``sockets`` are all those that its user has in
    its network namespace.
    """
    sockets, links = _read_sockets(str(pid)), descriptors(pid)
    if links is not None:
        own = set(links.values())
        return [sock for sock in sockets if sock.link in own], True
    uids = user_ids(pid)
    return [sock for sock in sockets if sock.user_id in uids], False


def failed_connections(pid: int) -> int | None:
    """Return how many attempts to open a TCP connection have failed in a process's network namespace, or None."""
    lines = read_text(os.path.join(PROC, str(pid), "net/snmp")).splitlines()
    rows = [line.split() for line in lines if line.startswith("Tcp:")]
    count = dict(zip(*rows)).get("AttemptFails") if len(rows) == 2 else None
    return int(count) if count else None


def has_own_network(pid: int) -> bool:
    """Return whether a process is known to be in another network namespace than ours."""
    try:
        # Each namespace has its own /proc/PID/net files. Unlike /proc/PID/ns/net, every user may read them.
        return not os.path.samefile(os.path.join(PROC, str(pid), "net/tcp"), os.path.join(PROC, "self/net/tcp"))
    except OSError:
        return False


def has_own_folder(pid: int, folder: str) -> bool:
    """Return whether an absolute path is known to name another folder for a process than for us, as in a container.

    If the folder exists for neither, its nearest existing parent decides.
    """
    root = os.path.join(PROC, str(pid), "root")
    if _inode(root) is None:
        return False
    while True:
        our_inode, their_inode = _inode(folder), _inode(root + folder)
        if our_inode or their_inode or folder == os.path.dirname(folder):
            return our_inode != their_inode
        folder = os.path.dirname(folder)


def _inode(path: str) -> tuple[int, int] | None:
    try:
        status = os.stat(path)
    except OSError:
        return None
    return status.st_dev, status.st_ino


def socket_inodes(pid: int) -> list[int]:
    """Return the inodes of a process's sockets; empty if they cannot be read."""
    return sorted(int(link[8:-1]) for link in set((descriptors(pid) or {}).values()) if link.startswith("socket:["))


def _has_socket(pid: int, sockets: set[str]) -> bool | None:
    """Return whether a process has one of the sockets, given as links; None if its open files cannot be read."""
    links = descriptors(pid)
    return None if links is None else not sockets.isdisjoint(links.values())


def descriptors(pid: int) -> dict[str, str] | None:
    """Return the target of each link in /proc/PID/fd, by the link's path, or None if they cannot be read."""
    folder = os.path.join(PROC, str(pid), "fd")
    try:
        links = [os.path.join(folder, name) for name in os.listdir(folder)]
    except OSError:
        return None
    targets = {link: target for link in links if (target := _readlink(link))}
    return None if links and not targets else targets  # root without CAP_SYS_PTRACE may list links, but not read them


def descriptor(pid: int | None, number: int) -> str:
    """Return the target of one of a process's descriptors, or "" if it cannot be read."""
    return _readlink(os.path.join(PROC, str(pid), "fd", str(number)))


def output_file(pid: int) -> str | None:
    """Return the path of the regular file that is the process's stdout, or None if it is not a file or is unknown."""
    path = descriptor(pid, 1)
    return path if path and os.path.isfile(path) and not path.startswith(("/dev/", "/proc/")) else None


def _usage_from_proc(pid: int) -> Usage | None:
    fields = _stat_fields(pid)
    try:
        with open(os.path.join(PROC, str(pid), "statm"), encoding="ascii", errors="replace") as stream:
            pages = stream.read().split()
    except OSError:
        return None
    if not fields or not pages or fields[0] in ("Z", "X"):
        return None
    if len(fields) < 20 or len(pages) < 3 or not "".join([*pages[1:3], *fields[11:13], fields[17]]).isdecimal():
        raise ValueError(f"statm: {' '.join(pages)}; stat: {' '.join(fields[:20])}")
    resident, shared = (int(word) * PAGE for word in pages[1:3])
    if not resident:
        return None
    return Usage(
        pid=pid,
        start=fields[19],
        rss=resident,
        private=resident - shared,
        cpu=(int(fields[11]) + int(fields[12])) / TICKS,
        open_files=count_open_files(pid),
        threads=int(fields[17]) or None,
        source="/proc",
    )


def _usage_from_ps(pid: int) -> Usage | None:
    row = _ps(pid, "stat=,rss=,time=,lstart=")
    fields = row.split() if row else []
    if not fields or fields[0].startswith("Z"):
        return None
    if len(fields) < 4 or not fields[1].isdecimal() or _parse_ps_time(fields[2]) is None:
        raise ValueError(f"ps: {row}")
    return Usage(
        pid=pid,
        start=" ".join(fields[3:]),
        rss=int(fields[1]) * 1024,
        private=None,
        cpu=_parse_ps_time(fields[2]),
        open_files=None,
        threads=None,
        source="ps",
    )


def _listening_sockets(port: int, datagrams: bool = False, host: str = "") -> set[str]:
    """Return the links of the sockets that listen on a port."""
    sockets = _read_sockets("self", datagrams, port) if port else []
    return {sock.link for sock in sockets if sock.listening and _accepts_host(sock.local, host)}


def _read_sockets(process: str, datagrams: bool = False, port: int = 0) -> list[Socket]:
    """Return the listening and connected sockets in a process's network namespace, on one local port or on all."""
    listen_state, connected_state, suffix = "07" if datagrams else "0A", "01", f":{port:04X}" if port else ""
    sockets: list[Socket] = []
    for table in ("udp", "udp6") if datagrams else ("tcp", "tcp6"):
        rows = map(str.split, read_text(os.path.join(PROC, process, "net", table)).splitlines()[1:])
        sockets += [
            Socket(_decode(row[1]), _decode(row[2]), row[3] == listen_state, int(row[7]), f"socket:[{row[9]}]")
            for row in rows
            if len(row) > 9 and row[3] in (listen_state, connected_state) and row[1].endswith(suffix)
        ]
    # The kernel can repeat a row if other sockets open while the table is read.
    return list(dict.fromkeys(sockets))


def _decode(address: str) -> str:
    """Convert an address in hex, as in /proc/net, to ``host:port``."""
    host, _colon, port = address.partition(":")
    raw = bytes.fromhex(host)
    if sys.byteorder == "little":
        raw = b"".join(raw[offset : offset + 4][::-1] for offset in range(0, len(raw), 4))
    return f"{ipaddress.ip_address(raw)}:{int(port, 16)}"


def _accepts_host(local: str, host: str) -> bool:
    """Return whether a socket bound to ``local`` accepts connections to ``host``. Always true unless that is an IP."""
    bound, destination = addresses.parse(local), addresses.parse(f"{host}:0")
    return not host or destination.is_name or bound.is_wildcard or bound.host == destination.host


def _readlink(path: str) -> str:
    try:
        return os.readlink(path)
    except OSError:
        return ""


def _parse_ps_time(clock: str) -> float | None:
    """Convert a ps time in the format [[dd-]hh:]mm:ss[.cc] to seconds; None if it is malformed."""
    days, dash, time_of_day = clock.rpartition("-")
    try:
        total = 0.0
        for part in time_of_day.split(":"):
            total = total * 60 + float(part)
        return total + (int(days) * 86400 if dash else 0)
    except ValueError:
        return None


def _stat_fields(pid: int) -> list[str] | None:
    """Return the fields of /proc/PID/stat from the third on, or None if the file cannot be read.

    Indexes: [0] state, [1] parent's pid, [11] and [12] CPU ticks, [17] threads, [19] start time.
    """
    try:
        with open(os.path.join(PROC, str(pid), "stat"), encoding="utf-8", errors="replace") as stream:
            text = stream.read()
    except OSError:
        return None
    # The process name is in parentheses, and may itself contain spaces and parentheses.
    return text[text.rfind(")") + 2 :].split()


def _ps(pid: int, columns: str) -> str | None:
    return commands.output(["ps", "-o", columns, "-p", str(pid)]).strip() or None
