# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs a command on Linux under the restrictions that a user of macOS has.

    python -m ansible_collections.warren.load.tests.support.macos.stand_in COMMAND...

The command gets:

- no root, no /proc, no /sys and no /dev/full;
- a network with only the address 127.0.0.1, and a listen backlog of 128;
- a soft limit of 256 open files;
- a long TMPDIR behind a symlink;
- only programs that macOS ships, with BusyBox in place of the BSD tools;
- 16 GiB of memory, of which memory_pressure calls 75 % free, although under 4 GiB of pages are free or inactive;
- a Python without its Linux-only functions, which dies of a name lookup after a fork, and cannot signal a group of
  zombies (sitecustomize.py).

The kernel, the file system and the wheels are still those of Linux.
"""

from __future__ import annotations

import os
import shlex
import shutil
import subprocess
import sys
import sysconfig
import tempfile
from pathlib import Path

from ansible_collections.warren.load.tests.support import netns

HERE = Path(__file__).parent
USER = ["--user", "--map-user=501", "--map-group=20"]
BUSYBOX_TOOLS = (
    "awk base64 basename cat chmod cmp cp cut date dd df diff dirname du echo env expr false find grep gzip head "
    "hostname id kill ln ls mkdir mkfifo mktemp mv od printf pwd readlink rm rmdir sed seq sleep sort stat tail tar "
    "tee test touch tr true uniq wc which xargs yes"
)
SYSTEM_TOOLS = "bash curl git locale make nice nohup openssl scp sftp sh ssh ssh-keygen"
# BusyBox accepts these GNU options. The BSD tools reject them, or give them another meaning.
GNU_OPTIONS = {"sed": "-i", "stat": "-c", "date": "-d", "du": "-b"}
# The format is that of memory_pressure.c in Apple's system_cmds. The kernel's percentage counts the active, inactive,
# free and speculative pages (AVAILABLE_NON_COMPRESSED_MEMORY in XNU).
MEMORY_PRESSURE = (
    "The system has 17179869184 (1048576 pages with a page size of 16384).\n"
    "\nStats: \nPages free: 6080 \nPages purgeable: 9000 \nPages purged: 120000 \n"
    "\nSwap I/O:\nSwapins: 0 \nSwapouts: 0 \n"
    "\nPage Q counts:\nPages active: 540352 \nPages inactive: 236000 \nPages speculative: 4000 \n"
    "Pages throttled: 0 \nPages wired down: 131072 \n"
    "\nCompressor Stats:\nPages used by compressor: 131072 \nPages decompressed: 500000 \nPages compressed: 900000 \n"
    "\nFile I/O:\nPageins: 2000000 \nPageouts: 10000 \n"
    "\nSystem-wide memory free percentage: 75%\n"
)
SCRIPTS = {
    "ps": f'exec {shlex.quote(sys.executable)} -IS {shlex.quote(str(HERE / "ps.py"))} "$@"',
    "sysctl": """case "$*" in
        "-n hw.memsize") echo 17179869184;;
        "-n kern.bootsessionuuid") echo 5B1C9E0A-3F6D-4C27-8A41-7D2E90B6C3F8;;
        "-n machdep.cpu.brand_string") echo Apple M1;;
        *) exit 1;;
    esac""",
    "memory_pressure": f"[ $# = 0 ] && printf %s {shlex.quote(MEMORY_PRESSURE)}",  # -l and -p would allocate memory
}
# /run adds 4 bytes, which is how much longer the path of a Unix socket may be on Linux.
TMPDIR = "var/folders/zz/zyxvpxvq6csfxvn_n0000000000000/T"

# $0 is the folder that prepare() filled, $1 the .pth file to replace.
ENTER = f"""set -e
ip link set lo up
ip address del 127.0.0.1/8 dev lo
ip address add 127.0.0.1/32 dev lo
echo 128 >/proc/sys/net/core/somaxconn
mount -n --bind "$0/passwd" /etc/passwd
mount -n --bind "$0/group" /etc/group
mount -n --bind "$0/startup.pth" "$1"
for name in ps uname; do ! path=$(command -v $name) || mount -n --bind "$0/bin/$name" "$path"; done
for name in null random tty urandom zero; do touch "$0/dev/$name"; mount -n --bind /dev/$name "$0/dev/$name"; done
mount -n -t devpts -o newinstance,ptmxmode=666 none "$0/dev/pts"
mount -n --rbind "$0/dev" /dev
mount -n --bind "$0" /run
mount -n --rbind /proc /run/proc
mount -n -t tmpfs -o ro none /sys
mount -n -t tmpfs -o ro none /proc
ulimit -Sn 256
shift
exec setpriv --inh-caps=-all --ambient-caps=-all env TMPDIR=/run/{TMPDIR}/ USER=mac LOGNAME=mac "$@"
"""


def missing() -> str:
    """Why this machine cannot run the stand-in; empty if it can."""
    if not netns.usable():
        return "needs root on Linux, and namespaces"
    if tools := [tool for tool in ("busybox", "setpriv") if not shutil.which(tool)]:
        return f"{', '.join(tools)} not installed"
    if subprocess.run(["unshare", *USER, "true"], check=False, capture_output=True).returncode:
        return "needs user namespaces, and util-linux 2.35 or later"
    return ""


def _install_tools(folder: Path) -> None:
    folder.mkdir()
    busybox = str(shutil.which("busybox"))
    scripts = SCRIPTS | {"uname": f'{busybox} uname "$@" | {busybox} sed s/Linux/Darwin/'}
    for tool, option in GNU_OPTIONS.items():
        reject = f'echo "{tool}: {option} is not portable" >&2; exit 1'
        scripts[tool] = f'for word; do [ "$word" != {option} ] || {{ {reject}; }}; done; exec {busybox} {tool} "$@"'
    for tool, script in scripts.items():
        (folder / tool).write_text(f"#!/bin/sh\n{script}\n", encoding="utf-8")
        (folder / tool).chmod(0o755)
    links = dict.fromkeys(BUSYBOX_TOOLS.split(), busybox) | {tool: shutil.which(tool) for tool in SYSTEM_TOOLS.split()}
    for tool, target in links.items():
        if target and tool not in scripts:
            (folder / tool).symlink_to(target)


def prepare(folder: Path) -> list[str]:
    """Fills ``folder``, and returns the prefix that runs a command in the stand-in."""
    (folder / "private" / TMPDIR).mkdir(parents=True, mode=0o700)
    (folder / "var").symlink_to("private/var")
    for name in ("proc", "home", "dev", "dev/pts", "dev/shm"):
        (folder / name).mkdir()
    links = {"ptmx": "pts/ptmx", "fd": "/run/proc/self/fd", "stdin": "fd/0", "stdout": "fd/1", "stderr": "fd/2"}
    for name, target in links.items():
        (folder / "dev" / name).symlink_to(target)
    _install_tools(folder / "bin")
    boot_time = Path("/proc/stat").read_text(encoding="utf-8").partition("\nbtime")[2].split()[0]
    (folder / "btime").write_text(boot_time, encoding="utf-8")
    users = Path("/etc/passwd").read_text(encoding="utf-8")
    (folder / "passwd").write_text(f"mac:x:501:20::/run/home:/bin/sh\n{users}", encoding="utf-8")
    # No group tty: sshd would try to give it the terminal, which the user namespace does not allow.
    (folder / "group").write_text("wheel:x:0:\nstaff:x:20:\n", encoding="utf-8")
    # Unlike PYTHONPATH, a .pth file reaches children with a clean environment. scripts/packages.py creates this one.
    pth = Path(sysconfig.get_path("purelib"), "warren_load.pth")
    startup = str(HERE / "sitecustomize.py")
    load = f"import io; f = io.open_code({startup!r}); exec(f.read(), {{'__file__': f.name}}); f.close()\n"
    (folder / "startup.pth").write_text(pth.read_text(encoding="utf-8") + load, encoding="utf-8")
    path = f"PATH={Path(sys.executable).parent}{os.pathsep}/run/bin"
    return ["unshare", *USER, "--keep-caps", "--mount", "--net", "sh", "-c", ENTER, str(folder), str(pth), path]


def main(command: list[str]) -> int:
    if reason := missing():
        raise SystemExit(f"The macOS stand-in cannot run here: {reason}.")
    with tempfile.TemporaryDirectory(prefix="warren-load-macos-") as folder:
        return subprocess.run([*prepare(Path(folder)), *command], check=False).returncode


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
