# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates sets of Linux namespaces, each kept alive by a sleeping "holder" process that is their pid 1.

The namespaces end with their holder. They are not pinned by bind mounts, so a crash leaves nothing behind. Needs root.
"""

from __future__ import annotations

import contextlib
import ctypes
import errno
import gc
import os
import re
import signal
import socket
import tempfile
import time
from collections.abc import Iterable, Iterator

from . import process_table

# The CLONE_NEW* flags from linux/sched.h for the mount, UTS, IPC, pid and network namespaces.
NEW_MOUNTS = 0x00020000
NEW_NAMESPACES = NEW_MOUNTS | 0x04000000 | 0x08000000 | 0x20000000 | 0x40000000
# The MS_* mount flags from linux/mount.h.
NOSUID, NODEV, NOEXEC, BIND, RECURSIVE, SLAVE = 2, 4, 8, 4096, 16384, 1 << 19
DETACH = 2  # MNT_DETACH, the umount2() flag for a lazy unmount

LABEL_VARIABLE = "WARREN_LOAD_NETNS"  # environment variable that marks a namespace's keep-alive process
# A practically endless sleep, in seconds; not every sleep command accepts "infinity".
SLEEP_FOREVER_SECONDS = "2147483647"


class NamespaceError(Exception):
    """The namespaces could not be created. The message is a sentence fragment, for use in a longer error message."""


def create_namespaces(
    hostname: str, binds: Iterable[tuple[str, str]], label: str, in_memory: Iterable[str] = (), lock: int = -1
) -> int:
    """Create namespaces, and a "holder" process that keeps them alive. Return the holder's pid as seen by the caller.

    ``binds`` are the (source, target) pairs to bind-mount inside the namespaces, and ``in_memory`` the folders that
    then get a tmpfs. On return, all mounts are in place, but no network interface is up yet. Once the setup is
    complete, ``label`` is stored in the holder's environment, so that find_holder_pids() can find the process.
    The holder keeps the file descriptor ``lock`` open.
    """
    read_fd, write_fd = os.pipe()
    child = fork_without_gc()
    if child == 0:
        _fork_holder(hostname, list(binds), list(in_memory), label, write_fd, lock)
    os.close(write_fd)
    os.waitpid(child, 0)
    with os.fdopen(read_fd, "rb") as stream:
        pid, _newline, failure = stream.read().decode(errors="replace").partition("\n")
    if failure or not pid.isdigit():
        raise NamespaceError(failure or pid or "no reason given")
    return int(pid)


def can_mount_overlay(folder: str, *, in_memory: bool = False) -> bool:
    """Return whether the file system of ``folder``, or a tmpfs with ``in_memory``, can hold an overlay's layers.

    Another overlay, such as a container's root, cannot. Neither can most network file systems.
    """
    with tempfile.TemporaryDirectory(dir=folder) as scratch:
        child = fork_without_gc()
        if child == 0:
            try:
                _mount_overlay(scratch, in_memory)
                os._exit(0)
            finally:
                os._exit(1)
        return os.waitpid(child, 0)[1] == 0


def _mount_overlay(folder: str, in_memory: bool) -> None:
    """Mount a writable overlay in a new mount namespace, which ends with this process. Raises OSError."""
    _call_libc("unshare", NEW_MOUNTS)
    _mount("none", "/", "", RECURSIVE | SLAVE)
    if in_memory:
        _mount("tmpfs", folder, "tmpfs", 0)
    os.chdir(folder)  # a comma in its path would break the options
    for name in ("lower", "upper", "work", "merged"):
        os.mkdir(name)
    _mount("overlay", "merged", "overlay", 0, "lowerdir=lower,upperdir=upper,workdir=work")
    os.mkdir("merged/written")  # the kernel may fall back to a read-only mount


@contextlib.contextmanager
def network_of(pid: int) -> Iterator[None]:
    """Move the calling thread into the network namespace of a process, and back. Raises OSError."""
    with open("/proc/thread-self/ns/net", "rb") as ours, open(f"/proc/{pid}/ns/net", "rb") as theirs:
        _call_libc("setns", theirs.fileno(), 0)
        try:
            yield
        finally:
            _call_libc("setns", ours.fileno(), 0)


def fork_without_gc() -> int:
    """Fork like os.fork(), with the garbage collector disabled in the child.

    Threads do not survive a fork, so a finalizer that waits for one, as gRPC's does, would hang the child.
    """
    gc_was_enabled = gc.isenabled()
    gc.disable()
    child = -1
    try:
        child = os.fork()
    finally:
        if gc_was_enabled and child != 0:
            gc.enable()
    return child


def find_holder_pids(prefix: str) -> dict[str, int]:
    """Return ``{label: pid}`` for the processes that keep our namespaces alive.

    Only labels that start with ``prefix`` are included.
    """
    holders = {}
    variable_prefix = f"{LABEL_VARIABLE}={prefix}".encode()
    for pid in process_table.pids():
        for variable in process_table.environment(pid):
            if variable.startswith(variable_prefix) and process_table.start_time(pid) is not None:
                holders[os.fsdecode(variable).partition("=")[2]] = pid
    return holders


def kill_holders(pids: Iterable[int]) -> list[int]:
    """Kill the processes that keep namespaces alive, which also kills everything inside those namespaces.

    Returns the pids that are still running after a minute.
    """
    survivors = {}
    for pid in pids:
        start = process_table.start_time(pid)
        if start is not None:
            survivors[pid] = start
            os.kill(pid, signal.SIGKILL)
    deadline = time.monotonic() + 60
    while survivors and time.monotonic() < deadline:
        survivors = {pid: start for pid, start in survivors.items() if process_table.start_time(pid) == start}
        time.sleep(0.01 if survivors else 0)
    return list(survivors)


def _fork_holder(
    hostname: str, binds: list[tuple[str, str]], in_memory: list[str], label: str, write_fd: int, lock: int
) -> None:
    """Create new namespaces, and fork the process that keeps them alive. Runs in a forked child, and never returns.

    The second fork is needed because only children created after unshare() join the new pid namespace.
    """
    try:
        _call_libc("unshare", NEW_NAMESPACES)
        holder = os.fork()
        if holder:
            os.write(write_fd, f"{holder}\n".encode())
            os._exit(0)
        _set_up_namespaces(hostname, binds)
        for folder in in_memory:
            _mount("tmpfs", folder, "tmpfs", 0, "mode=755")
        # With SIGCHLD ignored, the kernel reaps orphans, so zombies do not pile up under this pid 1.
        signal.signal(signal.SIGCHLD, signal.SIG_IGN)
        for fd in os.listdir("/proc/self/fd"):
            if int(fd) > 2:
                try:
                    os.set_inheritable(int(fd), int(fd) == lock)
                except OSError:
                    pass  # the descriptor that listdir() used is already closed
        os.execvpe(
            "sleep",
            ["sleep", SLEEP_FOREVER_SECONDS],
            {LABEL_VARIABLE: label, "PATH": os.environ.get("PATH", os.defpath)},
        )
    except BaseException as error:  # a forked child must never return into the caller's code
        os.write(write_fd, _error_text(error).encode())
    finally:
        os._exit(1)


def _error_text(error: BaseException) -> str:
    if isinstance(error, OSError) and error.strerror:
        return f"{error.filename}: {error.strerror}" if error.filename else error.strerror
    return repr(error)


def _set_up_namespaces(hostname: str, binds: list[tuple[str, str]]) -> None:
    """Set up the new namespaces: session, host name, /proc, /sys and bind mounts.

    Mount propagation is "slave": the machine's mounts and unmounts propagate in, but ours never propagate out.
    """
    os.setsid()
    devnull = os.open(os.devnull, os.O_RDWR)
    for fd in range(3):
        os.dup2(devnull, fd)
    _mount("none", "/", "", RECURSIVE | SLAVE)
    socket.sethostname(hostname)
    _mount("proc", "/proc", "proc", NOSUID | NODEV | NOEXEC)
    cgroup_fd = os.open("/sys/fs/cgroup", os.O_PATH) if os.path.isdir("/sys/fs/cgroup") else None
    _mount("sysfs", "/sys", "sysfs", NOSUID | NODEV | NOEXEC)
    if cgroup_fd is not None:
        _mount(f"/proc/self/fd/{cgroup_fd}", "/sys/fs/cgroup", "", BIND | RECURSIVE)
    for source, target in binds:
        _unmount_below(target)
        _mount(source, target, "", BIND)
    # Disable IPv6, because each new simulated host would otherwise send multicasts to all other hosts on the bridge.
    disable_ipv6 = "/proc/sys/net/ipv6/conf/default/disable_ipv6"
    if os.path.exists(disable_ipv6):
        with open(disable_ipv6, "w", encoding="ascii") as stream:
            stream.write("1")
    os.chdir("/")


def _unmount_below(folder: str) -> None:
    """Unmount everything under a folder that is about to be hidden by a bind mount.

    Otherwise this namespace would keep mounts such as /run/netns/NAME alive.
    """
    with open("/proc/self/mountinfo", encoding="utf-8", errors="surrogateescape") as stream:
        mount_points = mounts_under(folder, stream)
    for mount_point in mount_points:
        try:
            _call_libc("umount2", os.fsencode(mount_point), DETACH, name=mount_point)
        except OSError as error:
            # mountinfo also lists mounts that a later mount hides. Their paths are missing, or are no mount points.
            if error.errno not in (errno.ENOENT, errno.EINVAL):
                raise


def mounts_under(folder: str, mountinfo: Iterable[str]) -> list[str]:
    """Return the mount points under the folder, innermost first.

    Raises OSError if one is a shared mount, because unmounting it would also unmount it outside this namespace.
    """
    mount_points = []
    for line in mountinfo:
        fields = line.partition(" - ")[0].split()
        # mountinfo escapes spaces and other special characters in octal.
        mount_point = re.sub(r"\\([0-7]{3})", lambda code: chr(int(code[1], 8)), fields[4])
        if mount_point.startswith(folder + "/"):
            if any(tag.startswith("shared:") for tag in fields[6:]):
                raise OSError(errno.EBUSY, "the mount is shared with the machine", mount_point)
            mount_points.append(mount_point)
    return mount_points[::-1]


def _mount(source: str, target: str, file_system: str, flags: int, options: str = "") -> None:
    arguments = (os.fsencode(text) for text in (source, target, file_system))
    _call_libc("mount", *arguments, ctypes.c_ulong(flags), options.encode() or None, name=target)


def _call_libc(function: str, *arguments: object, name: str = "") -> None:
    """Call a C library function that returns 0 on success, and raise OSError from errno otherwise."""
    library = ctypes.CDLL(None, use_errno=True)
    if getattr(library, function)(*arguments) != 0:
        code = ctypes.get_errno()
        raise OSError(code, os.strerror(code), f"{function} {name}".strip())
