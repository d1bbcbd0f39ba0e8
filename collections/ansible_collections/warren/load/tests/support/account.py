# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An ordinary user with real sudo, who exists only in private namespaces. Needs root and Linux."""

from __future__ import annotations

import contextlib
import os
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Iterator
from pathlib import Path

from .documented import REPOSITORY

NAME = "warren-load-reader"
UID = 42042
INDEX_SETTINGS = re.compile(r"(PIP|UV|SSL_CERT)_\w+|\w+_(proxy|PROXY)")
SET_UP = f"""
resolver=$(cat /etc/resolv.conf)  # it may be a link into /run
mount -t tmpfs -o mode=755 tmpfs /run
mount -t tmpfs -o mode=755 tmpfs /var/lib
for folder in /etc /usr/local/bin; do
    mkdir -p /run/upper$folder /run/work$folder
    mount -t overlay -o lowerdir=$folder,upperdir=/run/upper$folder,workdir=/run/work$folder overlay $folder
done
rm -f /etc/resolv.conf
echo "$resolver" >/etc/resolv.conf
echo "127.0.0.1 localhost $(uname -n)" >>/etc/hosts
ip link set lo up
install "$2" /usr/local/bin/warren
groupadd --gid {UID} {NAME}
useradd --no-log-init --no-create-home --uid {UID} --gid {UID} --home-dir "$1" {NAME}
echo '{NAME} ALL=(ALL:ALL) NOPASSWD: ALL' >/etc/sudoers.d/{NAME}
echo ready
cat  # bash reaps orphans while it waits
exit
"""


class Account:
    """Runs commands as that user, in ``folder`` and with ``environment``."""

    def __init__(self, home: Path, pid: int) -> None:
        self.home = self.folder = home
        self._namespaces = f"/proc/{pid}/ns"
        self.environment = {name: value for name, value in os.environ.items() if INDEX_SETTINGS.fullmatch(name)} | {
            "HOME": str(home),
            "LANG": "C.UTF-8",
            "PATH": f"{Path(sys.executable).resolve().parent}:/usr/local/bin:/usr/bin:/bin",
            "USER": NAME,
        }

    def enter(self, folder: Path, online: bool = False) -> list[str]:
        """The prefix of a command. ``online`` gives it the machine's network, for the package index."""
        spaces = {"mount": "mnt", "pid": "pid_for_children"} | ({} if online else {"net": "net"})
        return [
            *("nsenter", *(f"--{option}={self._namespaces}/{name}" for option, name in spaces.items())),
            *("setpriv", f"--reuid={UID}", f"--regid={UID}", "--clear-groups", "env", f"--chdir={folder}"),
        ]

    def run(self, script: str, codes: tuple[int, ...] = (0,), online: bool = False) -> str:
        done = subprocess.run(
            [*self.enter(self.folder, online), "bash", "-ec", script],
            env=self.environment,
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            check=False,
        )
        print(f"$ {script}\n{done.stdout}", flush=True)
        assert done.returncode in codes, f"{script}\n{done.stdout}"
        return done.stdout

    def check_out(self) -> Path:
        """Makes a repository of the working tree's files, and changes into it."""
        self.folder = self.home / "checkout"
        listing = ["git", "-c", "safe.directory=*", "ls-files", "-z", "--cached", "--others", "--exclude-standard"]
        for name in subprocess.check_output(listing, cwd=REPOSITORY, text=True).split("\0")[:-1]:
            if os.path.lexists(REPOSITORY / name):
                (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
                shutil.copy(REPOSITORY / name, self.folder / name, follow_symlinks=False)
        self.give(self.folder)
        self.run("git init -q; git add -A; git -c user.name=Reader -c user.email=reader@example.com commit -qm All")
        return self.folder

    def give(self, path: Path) -> None:
        subprocess.run(["chown", "-RhP", f"{UID}:{UID}", path], check=True)


@contextlib.contextmanager
def ordinary_account(warren: str) -> Iterator[Account]:
    """``warren`` is installed as /usr/local/bin/warren. All of the account's processes end with the block."""
    unshare = ["unshare", "--mount", "--net", "--pid", "--fork", "--mount-proc", "--kill-child"]
    with tempfile.TemporaryDirectory(prefix="reader-", dir="/tmp") as home:  # only root can enter pytest's folders
        os.chown(home, UID, UID)
        command = [*unshare, "bash", "-ec", SET_UP, "bash", home, warren]
        with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as holder:
            assert holder.stdout.readline() == "ready\n"
            yield Account(Path(home), holder.pid)
