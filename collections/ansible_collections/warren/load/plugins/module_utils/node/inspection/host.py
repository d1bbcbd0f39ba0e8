# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Gathers facts about a host: its hardware, its free resources, and the programs that its processes run.

Reads /proc on Linux, and runs sysctl and memory_pressure on macOS.
"""

from __future__ import annotations

import contextlib
import functools
import hashlib
import os
import platform
import re
import resource

from ...records.host_report import HostFacts, ProgramFacts
from ..containers import containers
from ..system import cgroup_limits, commands, process_program, process_table

MEGABYTE = 1 << 20
CGROUP_V2 = "/sys/fs/cgroup/cgroup.controllers"  # exists only if the host has no cgroup v1


def gather_facts(path: str, name: str, pid: int | None = None) -> tuple[HostFacts, list[str]]:
    """Return the host's OS, CPU, memory and disk facts, and a message for each fact that could not be determined.

    Memory and disk space are in MB. Free space is measured on the disk of ``path``, which need not exist yet.
    ``name`` is the host name to use in the messages. CPUs and memory are within the limits of the process ``pid``, or
    else within our own.
    """
    system = platform.uname()
    machine_total, machine_available = _machine_memory()
    total, available = _within(cgroup_limits.memory_limits(pid), machine_total, machine_available)
    facts: HostFacts = {
        "os": _os_name(system.system),
        "kernel": system.release,
        "arch": system.machine,
        "cpu_model": _cpu_model(),
        "cores": usable_cpus(pid),
        "memory": total,
        "memory_available": available,
        "disk_free": disk_free(path),
        "disk_path": path,
        "open_files_limit": _finite_limit(resource.getrlimit(resource.RLIMIT_NOFILE)[0]),
        "machine": _machine_id(),
        "process_space": _process_space(),
        "own_memory": " /proc/meminfo " in process_table.read_text(os.path.join(process_table.PROC, "self/mountinfo")),
        "inotify": _inotify(),
    }
    machine_cores = os.cpu_count()
    if facts["cores"] != machine_cores:
        facts["_machine_cores"] = machine_cores
    for_containers, group = _memory_for_containers(machine_available)
    if for_containers is not None and for_containers != available:
        facts["_memory_for_containers"] = for_containers
    if group:
        facts["_memory_group"] = group
    if process_table.has_proc() and (missing := cgroup_limits.missing_controllers()):
        facts["_missing_controllers"] = missing
    labels = {
        "cpu_model": "The CPU's model",
        "memory": "The total memory",
        "memory_available": "The free memory",
        "disk_free": f"The free disk space for {path}",
    }
    return facts, [f"{label} is unknown for {name}." for key, label in labels.items() if facts.get(key) is None]


def open_files_limit(pid: int) -> int | None:
    """Return a process's soft limit on open files, or None if it is unknown or unlimited."""
    limits = process_table.read_text(os.path.join(process_table.PROC, str(pid), "limits"))
    match = re.search(r"^Max open files\s+(\d+)", limits, re.MULTILINE)
    return int(match.group(1)) if match else None


def identify_program(pid: int) -> tuple[ProgramFacts | None, str]:
    """Identify the program that a process runs. Return ``(facts, "")``, or ``(None, reason)`` on failure.

    The facts are the program's path, SHA-256 and version. The version comes from running the program with --version,
    which is skipped if the process belongs to an untrusted user or the file has been replaced. For a Python process,
    the facts describe its script, and the version is empty.
    """
    program = process_program.of(pid)
    path, readable_path, is_script = program.path, program.readable, program.is_script
    if not path:
        return None, "the process belongs to another user, or has ended"
    try:
        status = os.stat(readable_path)
        digest = _sha256(readable_path, status.st_dev, status.st_ino, status.st_mtime)
    except OSError as error:
        return None, f"{path} cannot be read ({error.strerror}): log in as root, or as the user who runs the process"
    can_query_version = (
        not is_script
        and process_table.is_trusted(pid)
        and os.path.exists(path)
        and os.path.samefile(path, readable_path)
    )
    facts: ProgramFacts = {"path": path, "sha256": digest, "version": version(path) if can_query_version else ""}
    with contextlib.suppress(OSError):
        current_path = path.removesuffix(" (deleted)")
        if current_path != path and _sha256(current_path, os.stat(current_path).st_mtime) != digest:
            facts["replaced"] = True
    return facts, ""


@functools.cache
def _sha256(path: str, *_cache_key: float) -> str:
    return process_program.sha256(path)


@functools.cache
def version(path: str) -> str:
    """Return the version from the first line of a program's ``--version`` output, or "" if it prints nothing."""
    return parse_version(commands.output([path, "--version"]))


def parse_version(output: str) -> str:
    lines = output.strip().splitlines()
    return re.sub(r"^.*\bversion:?\s+", "", lines[0], flags=re.IGNORECASE)[:80] if lines else ""


def _finite_limit(value: int) -> int | None:
    return None if value == resource.RLIM_INFINITY else value


def _os_name(system: str) -> str:
    if system == "Darwin":
        return f"macOS {platform.mac_ver()[0]}".strip()
    for path in ("/etc/os-release", "/usr/lib/os-release"):
        match = re.search(r'^PRETTY_NAME="?([^"\n]+)', process_table.read_text(path), re.MULTILINE)
        if match:
            return match.group(1)
    return system


def _cpu_model() -> str | None:
    text = process_table.read_text(os.path.join(process_table.PROC, "cpuinfo"))
    # On ARM, /proc/cpuinfo has no CPU model name, so also accept fields such as `Model` and `Hardware`.
    match = re.search(r"^(?:model name|Model|Hardware|cpu model)\s*:\s*(\S.*)$", text, re.MULTILINE)
    if match:
        return match.group(1).strip()
    return commands.output(["sysctl", "-n", "machdep.cpu.brand_string"]).strip() or platform.processor() or None


def usable_cpus(pid: int | None = None) -> float | None:
    """Return the smallest of the machine's CPUs, a process's affinity and its cgroups' quota, or None if unknown.

    The default is our own process. A whole number is an int. /proc/stat counts the whole machine, so a share of it
    needs os.cpu_count() instead.
    """
    counts = [os.cpu_count(), cgroup_limits.cpu_quota(pid)]
    if hasattr(os, "sched_getaffinity"):
        with contextlib.suppress(ProcessLookupError):
            counts.append(len(os.sched_getaffinity(pid or 0)))
    smallest = min((count for count in counts if count is not None), default=None)
    if smallest is None:
        return None
    return int(smallest) if smallest == int(smallest) else round(smallest, 3)


def memory() -> tuple[int | None, int | None]:
    """Return the total and available memory in MB, within the limits of our cgroups; each is None if unknown."""
    return _within(cgroup_limits.memory_limits(), *_machine_memory())


def _within(
    limits: list[cgroup_limits.MemoryLimit], total: int | None, available: int | None
) -> tuple[int | None, int | None]:
    for limit in limits:
        if total is not None:
            total = min(total, limit.total // MEGABYTE)
        if available is not None:
            available = min(available, limit.available // MEGABYTE)
    return total, available


def _memory_for_containers(machine_available: int | None) -> tuple[int | None, str | None]:
    """Return the MB that are left for Warren's containers, and the visible cgroup that limits them, if any."""
    tightest = min(cgroup_limits.container_memory_limits(), key=lambda limit: limit.available, default=None)
    if tightest is None or machine_available is None or machine_available <= tightest.available // MEGABYTE:
        return machine_available, None
    return tightest.available // MEGABYTE, tightest.group


def _machine_memory() -> tuple[int | None, int | None]:
    text = process_table.read_text(os.path.join(process_table.PROC, "meminfo"))
    kilobytes = dict(re.findall(r"^(MemTotal|MemAvailable):\s+(\d+) kB", text, re.MULTILINE))
    if kilobytes:
        total, free = kilobytes.get("MemTotal"), kilobytes.get("MemAvailable")
        return (int(total) // 1024 if total else None, int(free) // 1024 if free else None)
    return _macos_memory()


def _macos_memory() -> tuple[int | None, int | None]:
    """Return the total and available memory in MB, as memory() does, by macOS's own figure.

    The free and inactive pages of vm_stat omit most of what the kernel can reclaim.
    """
    size = commands.output(["sysctl", "-n", "hw.memsize"]).strip()
    if not size.isdecimal():
        return None, None
    total = int(size) // MEGABYTE
    # Without arguments, memory_pressure only reports.
    free = re.search(r"System-wide memory free percentage: (\d+)%", commands.output(["memory_pressure"]))
    return total, total * int(free[1]) // 100 if free else None


def disk_free(path: str) -> int | None:
    """Return the MB available to unprivileged users on the disk of ``path``, or of its nearest existing parent."""
    while path and not os.path.isdir(path) and os.path.dirname(path) != path:
        path = os.path.dirname(path)
    try:
        disk = os.statvfs(path)
    except OSError:
        return None
    return disk.f_bavail * disk.f_frsize // MEGABYTE


def _machine_id() -> str:
    """Return a hash of the boot id, which reveals when two host names refer to the same machine."""
    boot = process_table.read_text(os.path.join(process_table.PROC, "sys/kernel/random/boot_id")).strip()
    boot = boot or commands.output(["sysctl", "-n", "kern.bootsessionuuid"]).strip() or platform.node()
    return hashlib.sha256(boot.encode()).hexdigest()[:12]


def _process_space() -> str:
    """Return a text that is the same for all hosts that see the same processes, files and network."""
    links = (os.path.join(process_table.PROC, "self/ns", kind) for kind in ("pid", "mnt", "net"))
    return "-".join([_machine_id(), *(str(os.stat(link).st_ino) for link in links if os.path.exists(link))])


def _inotify() -> dict[str, int] | None:
    """Return ``{limit, shims}``: a user's limit on inotify instances, and the number of shims that run.

    Return None if the limit is unknown, or if a shim takes no instance on this host.
    """
    limit = process_table.read_text(os.path.join(process_table.PROC, "sys/fs/inotify/max_user_instances")).strip()
    if not (limit.isdecimal() and os.path.exists(CGROUP_V2)):
        return None
    names = [name for name, _parent in process_table.read_process_table().values()]
    return {"limit": int(limit), "shims": names.count(containers.SHIM_NAME)}
