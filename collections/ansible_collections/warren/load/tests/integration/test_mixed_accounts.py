# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""An ordinary user mixes runs with and without real sudo, and pastes each command that a playbook offers."""

from __future__ import annotations

import re
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.warren.load.tests.support import netns
from ansible_collections.warren.load.tests.support.plays import ROOT

pytestmark = pytest.mark.long
AS_PAT = ["setpriv", "--reuid=4242", "--regid=4242", "--clear-groups"]
PLAY = f"{shlex.quote(str(Path(sys.executable).with_name('ansible-playbook')))} -e warren_load_results_dir=/run/pat/out"
# The user, the rule for sudo and all state exist only in private namespaces.
MACHINE = """
ip link set lo up
for folder in /run /var/lib; do mount -t tmpfs -o mode=755 tmpfs $folder; done
install -d -m 700 /run/root
install -d -o 4242 -g 4242 /run/pat
printf 'root:*:0:0::/run/root:/bin/sh\npat:*:4242:4242::/run/pat:/bin/sh\n' >/run/passwd
printf 'Defaults !fqdn\nALL ALL=(ALL) NOPASSWD: ALL\n' >/run/sudoers
chmod 444 /run/passwd /run/sudoers
for file in passwd sudoers; do mount --bind /run/$file /etc/$file; done
echo ready
read -r end
"""


class User:
    def __init__(self, holder: int) -> None:
        spaces = f"/proc/{holder}/ns"
        self.enter = ["nsenter", f"--net={spaces}/net", f"--mount={spaces}/mnt", f"--pid={spaces}/pid_for_children"]

    def types(self, line: str, code: int = 0) -> str:
        variables = ["HOME=/run/pat", "XDG_STATE_HOME=/run/pat/state", "LANG=C.UTF-8", "PATH=/usr/bin:/usr/sbin:/bin"]
        script = f"cd {shlex.quote(str(ROOT))} && exec 2>&1 && {line}"
        command = [*self.enter, *AS_PAT, "env", "-i", *variables, "sh", "-c", script]
        done = subprocess.run(command, input="", capture_output=True, text=True, check=False)
        assert done.returncode == code, f"{line}\n{done.stdout}{done.stderr}"
        return done.stdout

    def is_offered(self, line: str, sentence: str) -> str:
        output = self.types(line, 2)
        found = re.search(f"{sentence}: (.*)", output)
        assert found, output
        return found[1]


@pytest.fixture
def pat():
    if not (netns.usable() and shutil.which("sudo") and shutil.which("setpriv")):
        pytest.skip("needs root, namespaces and sudo")
    if subprocess.call([*AS_PAT, "env", sys.executable, "-c", f"open({str(ROOT / 'ansible.cfg')!r})"]):
        pytest.skip("needs root, and a checkout that other users can read")
    command = ["unshare", "-nmpf", "--mount-proc", "--kill-child", "--propagation=private", "sh", "-ec", MACHINE]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as holder:
        assert holder.stdout is not None
        assert holder.stdout.readline() == "ready\n"
        yield User(holder.pid)


def test_each_account_is_sent_to_the_others_sandbox(pat):
    nodes = "pgrep -f 'warren-[s]imulator'"
    pat.types(f"{PLAY} playbooks/cluster-up.yml")
    status = pat.is_offered(f"sudo -E {PLAY} playbooks/cluster-status.yml", "runs as pat, so leave out sudo")
    assert "manager-1" in pat.types(status)
    pat.types(
        pat.is_offered(
            f"sudo {PLAY} playbooks/load-small.yml", "runs as pat, so stop it first, which loses its services"
        )
    )
    pat.types(nodes, 1)

    pat.types(f"sudo -E {PLAY} playbooks/cluster-up.yml")
    assert not pat.types("find ~/state -user root")
    pat.is_offered(f"{PLAY} playbooks/load-small.yml", "runs as root, so use sudo")
    pat.types(pat.is_offered(f"{PLAY} playbooks/cluster-down.yml", "runs as root, so use sudo"))
    pat.types(nodes, 1)
    assert "is not running" in pat.types(f"{PLAY} playbooks/cluster-status.yml")
