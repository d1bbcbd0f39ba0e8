# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A controller as macOS is one: it has `ps`, but no /proc, no `ip` and no GNU tools.

BusyBox stands in for the BSD tools: it lacks most of GNU's options too. The rest is this machine's Linux.
"""

from __future__ import annotations

import json
import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.warren.load.tests.support.netns import usable

from .conftest import ROOT, Sandbox
from .test_lima_hosts import TWO, VMS, Lima

pytestmark = [
    pytest.mark.skipif(not usable(), reason="needs root on Linux, and namespaces"),
    pytest.mark.skipif(not shutil.which("busybox"), reason="busybox not installed"),
]
TOOLS = "awk cat chmod cp date df du find grep head id ln ls mkdir mktemp mv readlink rm sed stat tail tar touch xargs"

# In a mount namespace; $0 is a folder with the programs.
HIDE = """set -e
mount --rbind /proc "$0/proc"
mount --bind "$0/ps" "$(command -v ps)"
mount --bind /dev/null "$(command -v ip)"
mount -t tmpfs none /proc
PATH="$0/tools:$PATH" exec "$@"
"""
# Each call sees /proc, in a namespace that it makes for itself.
PS = """#!/bin/sh
exec unshare --mount sh -c 'mount --rbind "$0/proc" /proc; exec "$0/real-ps" "$@"' {folder} "$@"
"""


@pytest.fixture
def hidden(tmp_path: Path) -> list[str]:
    """What a command begins with that is to see no /proc and no `ip`."""
    folder = tmp_path / "hidden"
    (folder / "proc").mkdir(parents=True)
    shutil.copy(str(shutil.which("ps")), folder / "real-ps")
    (folder / "ps").write_text(PS.format(folder=folder))
    (folder / "ps").chmod(0o755)
    (folder / "tools").mkdir()
    for tool in TOOLS.split():
        (folder / "tools" / tool).symlink_to(str(shutil.which("busybox")))
    return ["unshare", "--mount", "sh", "-c", HIDE, str(folder)]


def test_a_load_test_without_proc_and_ip(sandbox: Sandbox, hidden: list[str]) -> None:
    """From nothing to a verdict, with nothing left; what is not known is said."""
    few = {
        "services": 4,
        "replicas": 2,
        "warren_load_latency_calls": 60,
        "warren_load_clock_factor": 10,
        "warren_load_objectives_file": str(Path(__file__).with_name("counts.yml")),
    }
    program = f"{Path(sys.executable).parent}/ansible-playbook"
    done = subprocess.run(
        [*hidden, program, "playbooks/load-small.yml", "-e", json.dumps(sandbox.variables | few)],
        cwd=ROOT,
        env={**os.environ, "ANSIBLE_CONFIG": str(ROOT / "ansible.cfg")},
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    print(done.stdout)
    assert done.returncode == 0
    assert "Traceback" not in done.stdout
    report = " ".join((sandbox.results / "latest/report.txt").read_text(encoding="utf-8").split())
    assert "has no /proc: its processes were sampled with ps" in report
    results = json.loads((sandbox.results / "latest/results.json").read_text(encoding="utf-8"))
    assert results["measurements"]["resources"]["manager_rss_max"]["value"] > 1
    assert results["measurements"]["cleanup"]["containers_left"] == 0
    assert sandbox.processes() == {}


@pytest.mark.long
def test_vms_are_created_and_removed_without_proc_and_ip(tmp_path: Path, hidden: list[str]) -> None:
    lima = Lima(tmp_path, hidden)
    assert (lima.play("hosts-up", *TWO).returncode, lima.there()) == (0, VMS)
    assert (lima.play("hosts-down", "-econfirm=yes").returncode, lima.there()) == (0, [])
