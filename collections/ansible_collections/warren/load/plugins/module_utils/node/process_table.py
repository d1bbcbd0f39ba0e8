# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a node's process table says: who runs, since when, with what memory. Linux reads /proc, others ask ps.

PRIVATE to the collection. Standard library only, Python 3.9 and newer: this runs on cluster nodes.
"""

from __future__ import annotations

import ipaddress
import itertools
import os
import re
import sys
import time
from dataclasses import dataclass

from ansible_collections.warren.load.plugins.module_utils.node import commands

PROC = "/proc"
LARGEST = 16 << 20  # characters of a file
PIECE = 1 << 16  # characters
PAGE = os.sysconf("SC_PAGE_SIZE")
TICKS = os.sysconf("SC_CLK_TCK")


@dataclass(frozen=True)
class Usage:
    """One process at one moment. Memory in bytes, CPU in seconds since its start; None where the system is silent.

    ``start`` is what start_time() gives: with the pid, it names one process of this boot. ``private`` is the memory
    that no file backs, which is all that a program can leak: the kernel takes pages of files back when it wants to.
    """

    pid: int
    start: str
    rss: int
    private: int | None
    cpu: float | None
    open_files: int | None
    threads: int | None
    source: str


def read_text(path: str) -> str:
    """What a file holds, of a large one its beginning, and nothing where it cannot be read."""
    try:
        with open(path, encoding="utf-8", errors="replace") as stream:
            # In pieces: the kernel refuses to read a file of /proc/sys into a buffer of some MB.
            return "".join(itertools.islice(iter(lambda: stream.read(PIECE), ""), LARGEST // PIECE))
    except OSError:
        return ""


def has_proc() -> bool:
    """True where /proc is Linux's."""
    return os.path.exists(os.path.join(PROC, "self", "stat"))


def start_time(pid: int) -> str | None:
    """A string that names, with the pid, one process of this boot (kernel ticks, or ps's date); None if none runs.

    A zombie counts as not running: its parent has not looked yet, but the program is gone.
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
    """Seconds since the process started; None if it is gone, or where there is no /proc."""
    start = start_time(pid) if has_proc() else None
    uptime = read_text(os.path.join(PROC, "uptime")).split()
    return float(uptime[0]) - int(start) / TICKS if start and uptime else None


def boot_id() -> str:
    """Names this run of the system; empty where it has no name."""
    if has_proc():
        return read_text(os.path.join(PROC, "sys/kernel/random/boot_id")).strip()
    return commands.output(["sysctl", "-n", "kern.bootsessionuuid"]).strip()


def machine() -> str:
    """Names this boot of this machine and its process table: containers on one machine have different ones."""
    return f"{boot_id()} {_link(os.path.join(PROC, 'self/ns/pid'))}".strip()


def runs(pid: int, start: str, boot: str = "") -> bool:
    """Whether the very process runs that had this start time, in this boot where that is known."""
    return start_time(pid) == start and boot in ("", boot_id())


def hidden(pid: int) -> bool:
    """Whether a process has this number of which we may see no more than that (mount option hidepid)."""
    if pid <= 0 or not has_proc() or _stat_fields(pid) is not None:
        return False
    try:
        os.kill(pid, 0)
    except PermissionError:
        return True
    except (ProcessLookupError, OverflowError):
        pass
    return False


def may_run(pid: int, start: str) -> bool:
    """Whether that very process runs, or may do so where the system hides it from us."""
    return runs(pid, start) or hidden(pid)


def owner_alive(where: str, pid: int, start: str) -> bool | None:
    """Whether the owner of a lock, claim, lease or run is alive; None without a pid, or on another machine()."""
    return may_run(pid, start) if pid and where == machine() else None


def users(pid: int) -> set[int]:
    """The numbers of the users that a process has the rights of; empty if it is gone.

    These are two where a user has started a program that runs as root, such as `su`: root is not alone behind it.
    """
    if has_proc():
        found = re.search(r"^Uid:\s(.+)$", read_text(os.path.join(PROC, str(pid), "status")), re.MULTILINE)
        return {int(word) for word in found[1].split()} if found else set()
    return {int(word) for word in (_ps(pid, "uid=,ruid=") or "").split()}


def is_safe(pid: int) -> bool:
    """Whether nobody but root and the caller's own user can have started the process."""
    found = users(pid)
    return bool(found) and found <= {0, os.geteuid()}


def environment(pid: int) -> list[bytes]:
    """The variables that a process of the caller's own user was started with; nothing where that cannot be read."""
    if not has_proc() or users(pid) != {os.geteuid()}:
        return []
    try:
        with open(os.path.join(PROC, str(pid), "environ"), "rb") as stream:
            return stream.read().split(b"\0")
    except OSError:
        return []


def command_line(pid: int) -> list[str]:
    """The program's arguments; empty if it is gone or hides them."""
    if has_proc():
        try:
            with open(os.path.join(PROC, str(pid), "cmdline"), "rb") as stream:
                raw = stream.read()
        except OSError:
            return []
        return [part.decode("utf-8", "replace") for part in raw.rstrip(b"\0").split(b"\0")] if raw else []
    row = _ps(pid, "command=")
    return row.split() if row else []


def command_lines() -> dict[int, str]:
    """The command line of every process, by pid. Without /proc this takes one call of ps."""
    if has_proc():
        return {pid: " ".join(command_line(pid)) for pid in pids()}
    rows = map(str.split, commands.output(["ps", "-axww", "-o", "pid=", "-o", "command="]).splitlines())
    return {int(row[0]): " ".join(row[1:]) for row in rows if row and row[0].isdigit()}


def parent(pid: int) -> int | None:
    """The parent's pid, or None."""
    if has_proc():
        fields = _stat_fields(pid)
        return int(fields[1]) if fields else None
    row = _ps(pid, "ppid=")
    return int(row) if row and row.strip().isdecimal() else None


def table() -> dict[int, tuple[str, int]]:
    """Of each process its name, of 15 characters at most, and its parent; nothing where there is no /proc."""
    found: dict[int, tuple[str, int]] = {}
    for pid in pids() if has_proc() else []:
        text = read_text(os.path.join(PROC, str(pid), "stat"))
        begin, end = text.find("("), text.rfind(")")
        if end > 0:
            found[pid] = text[begin + 1 : end], int(text[end + 2 :].split(None, 2)[1])
    return found


def children(processes: dict[int, tuple[str, int]] | None = None) -> dict[int, list[int]]:
    """The pids of each process's children, as table() has them."""
    found: dict[int, list[int]] = {}
    for pid, (_name, above) in (table() if processes is None else processes).items():
        found.setdefault(above, []).append(pid)
    return found


def pids() -> list[int]:
    """Every pid that the caller may see."""
    if has_proc():
        return sorted(int(name) for name in os.listdir(PROC) if name.isdigit())
    return sorted(int(word) for word in commands.output(["ps", "-axo", "pid="]).split() if word.isdigit())


def usage(pid: int) -> Usage | None:
    """Memory, CPU, open files and threads of a process; None if none runs, or its figures cannot be parsed."""
    try:
        return parse_usage(pid)
    except ValueError:
        return None


def parse_usage(pid: int) -> Usage | None:
    """As usage(), but raises ValueError with the record if that cannot be parsed."""
    return _usage_from_proc(pid) if has_proc() else _usage_from_ps(pid)


def _of_threads(pid: int, name: str) -> list[str]:
    """The text of a file in /proc for each thread of a process; empty if they cannot be read."""
    folder = os.path.join(PROC, str(pid), "task")
    try:
        return [read_text(os.path.join(folder, thread, name)) for thread in os.listdir(folder)]
    except OSError:
        return []


def waited(pid: int) -> float | None:
    """Seconds that the threads of a process have waited for a CPU so far, added up; None where that is not told."""
    waits = [text.split() for text in _of_threads(pid, "schedstat")]
    told = [int(words[1]) for words in waits if len(words) == 3]  # a thread that has just ended has none
    return sum(told) / 1e9 if told else None


def cpu_clock(pid: int) -> float | None:
    """CPU seconds that a process has used so far, without the rounding to ticks of /proc; None except on Linux."""
    if sys.platform != "linux" or pid <= 0:
        return None
    try:
        return time.clock_gettime(~pid << 3 | 2)  # the id that clock_getcpuclockid(3) gives, which Python lacks
    except (OSError, OverflowError):
        return None


def runnable(pid: int) -> bool | None:
    """Whether a thread of the process is running or waiting for a CPU right now; None if unknown."""
    states = [stat.rpartition(") ")[2][:1] for stat in _of_threads(pid, "stat") if stat]
    return "R" in states if states else None


def busy() -> float | None:
    """CPU seconds that all programs of the machine have used since it started; None where there is no /proc/stat."""
    times = _cpu_times()
    if not times:
        return None
    user, nice, system, _idle, _waiting, *interrupts, _stolen = times
    return sum((user, nice, system, *interrupts))


def stolen() -> float | None:
    """CPU seconds that the hypervisor has withheld from the machine since it started; None without /proc/stat."""
    times = _cpu_times()
    return times[7] if times else None


def _cpu_times() -> list[float]:
    """The first eight columns of the line `cpu` of /proc/stat, in seconds; empty if they are not there."""
    words = read_text(os.path.join(PROC, "stat")).partition("\n")[0].split()[1:9]
    return [int(word) / TICKS for word in words] if len(words) == 8 and all(map(str.isdecimal, words)) else []


def open_files(pid: int) -> int | None:
    """How many files a process has open; None for another user's process, and where there is no /proc."""
    folder = os.path.join(PROC, str(pid), "fd")
    try:
        # Linux 6.2 and newer tell the number as the folder's size; to list thousands each second would cost.
        return os.stat(folder).st_size or len(os.listdir(folder))
    except OSError:
        return None


def listens(pid: int, port: int, host: str = "") -> bool | None:
    """Whether the process itself listens on a TCP port of our network namespace; None where that cannot be told.

    With an IP address as ``host``, only a listener that takes connections to it counts.
    """
    sockets = _listening(port, host=host)
    return _holds(pid, sockets) if sockets else None


def listener(port: int, *, datagrams: bool = False, host: str = "") -> int | None:
    """The process that listens on a port of our network namespace; None where that cannot be told."""
    sockets = _listening(port, datagrams, host)
    return next((pid for pid in pids() if _holds(pid, sockets)), None) if sockets else None


def hidden_listener(port: int, host: str = "") -> bool:
    """Whether something listens there, and we may not see what."""
    return bool(_listening(port, host=host)) and listener(port, host=host) is None


def _holds(pid: int, sockets: set[str]) -> bool | None:
    folder = os.path.join(PROC, str(pid), "fd")
    try:
        return any(_link(os.path.join(folder, name)) in sockets for name in os.listdir(folder))
    except OSError:
        return None


def output_file(pid: int) -> str | None:
    """The regular file that the process writes its standard output to; None if it is none, or cannot be told."""
    path = _link(os.path.join(PROC, str(pid), "fd", "1"))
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
        open_files=open_files(pid),
        threads=int(fields[17]) or None,
        source="/proc",
    )


def _usage_from_ps(pid: int) -> Usage | None:
    row = _ps(pid, "stat=,rss=,time=,lstart=")
    words = row.split() if row else []
    if not words or words[0].startswith("Z"):
        return None
    if len(words) < 4 or not words[1].isdecimal() or _seconds(words[2]) is None:
        raise ValueError(f"ps: {row}")
    return Usage(
        pid=pid,
        start=" ".join(words[3:]),
        rss=int(words[1]) * 1024,
        private=None,
        cpu=_seconds(words[2]),
        open_files=None,
        threads=None,
        source="ps",
    )


def _listening(port: int, datagrams: bool = False, host: str = "") -> set[str]:
    """The listening sockets of a port, as the links in /proc/PID/fd name them."""
    found: set[str] = set()
    listening = "07" if datagrams else "0A"
    for table in ("udp", "udp6") if datagrams else ("tcp", "tcp6"):
        try:
            with open(os.path.join(PROC, "self", "net", table), encoding="ascii") as stream:
                rows = [line.split() for line in stream]
        except OSError:
            continue
        wanted = f":{port:04X}"
        found.update(
            f"socket:[{row[9]}]"
            for row in rows[1:]
            if row[1].endswith(wanted) and row[3] == listening and _takes(row[1].partition(":")[0], host)
        )
    return found


def _takes(local: str, host: str) -> bool:
    """Whether a socket bound to ``local``, as /proc/net writes it, takes connections to ``host``; a name fits all."""
    try:
        wanted = ipaddress.ip_address(host.strip("[]"))
    except ValueError:
        return True
    raw = bytes.fromhex(local)
    if sys.byteorder == "little":
        raw = b"".join(raw[place : place + 4][::-1] for place in range(0, len(raw), 4))
    bound = ipaddress.ip_address(raw)
    return bound.is_unspecified or wanted in (bound, getattr(bound, "ipv4_mapped", None))


def _link(path: str) -> str:
    try:
        return os.readlink(path)
    except OSError:
        return ""


def _seconds(clock: str) -> float | None:
    """ps's [[dd-]hh:]mm:ss[.cc] in seconds; None if it is not that."""
    days, dash, rest = clock.rpartition("-")
    try:
        total = 0.0
        for part in rest.split(":"):
            total = total * 60 + float(part)
        return total + (int(days) * 86400 if dash else 0)
    except ValueError:
        return None


def _stat_fields(pid: int) -> list[str] | None:
    """/proc/PID/stat from its third field on: [0] state, [1] ppid, [11] [12] CPU ticks, [17] threads, [19] start."""
    try:
        with open(os.path.join(PROC, str(pid), "stat"), encoding="utf-8", errors="replace") as stream:
            text = stream.read()
    except OSError:
        return None
    # The name, in brackets, may itself hold spaces and brackets.
    return text[text.rfind(")") + 2 :].split()


def _ps(pid: int, columns: str) -> str | None:
    return commands.output(["ps", "-o", columns, "-p", str(pid)]).strip() or None
