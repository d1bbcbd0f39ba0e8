# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs containers on namespace hosts, and prints what it saw as JSON. test_cgroup_v2.py judges that.

It calls our Python directly, because Ansible would take minutes in User-Mode Linux.
"""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.node.calls import containers_call
from ansible_collections.warren.load.plugins.module_utils.node.containers import containerd
from ansible_collections.warren.load.plugins.module_utils.node.inspection import host
from ansible_collections.warren.load.plugins.module_utils.node.netns import netns_hosts
from ansible_collections.warren.load.plugins.plugin_utils.deploy import sleep_image

FILES = Path(__file__).resolve().parents[2] / "roles/containerd/files"
CGROUPS = Path("/sys/fs/cgroup")
NAME = f"v2-{os.getpid()}"
IMAGE = "127.0.0.1:5000/sleep:latest"
MB = 1 << 20


def on_host(archive):
    """Start containerd and the registry as the role does, then the trial container and one with limits."""
    quiet = {"stdout": subprocess.DEVNULL, "stderr": subprocess.DEVNULL}
    subprocess.Popen(["containerd", "--config", FILES / "containerd.toml"], **quiet)
    subprocess.Popen([sys.executable, FILES / "image_registry.py", "--archive", archive, "--port", "5000"], **quiet)
    deadline = time.monotonic() + 120
    while not (containerd.is_listening() and ":1388 " in Path("/proc/net/tcp").read_text()):
        assert time.monotonic() < deadline, "containerd or the registry did not start"
        time.sleep(0.2)
    seen = {"trial": containers_call.run({"runs_dir": None, "doing": False, "_try": IMAGE, "patience": 120}, False)}
    seen["missing"] = host.gather_facts("/", "host")[0].get("_missing_controllers", [])
    address = containerd.socket_path()
    containerd.pull(address, IMAGE, 120)
    try:
        containerd.run_ctr(address, "run", "-d", "--null-io", "--cpus=0.5", f"--memory-limit={64 * MB}", IMAGE, "small")
    except containerd.ContainerdError as error:
        seen["error"] = str(error)
    return seen


def limits_of(pid=None):
    facts = host.gather_facts("/", "host", *filter(None, [pid]))[0]
    return {name: facts.get(name) for name in ("cores", "memory", "memory_available", "_memory_for_containers")}


def run_containers():
    with tempfile.TemporaryDirectory() as folder:
        archive, directory = Path(folder, "sleep.tar"), f"{folder}/hosts"
        sleep_image.write(archive)
        spec = netns_hosts.NetworkSpec("/test", "10.251.250.0/24", {"worker-1": "workers"}, containers=True)
        netns_hosts.up(directory, NAME, spec)
        try:
            pid = netns_hosts.read(directory, NAME).hosts["worker-1"].pid
            enter = ["nsenter", "--target", str(pid), "--mount", "--uts", "--ipc", "--net", "--pid"]
            seen = call("on_host", str(archive), prefix=enter)
            with contextlib.suppress(FileNotFoundError):
                pids = (CGROUPS / f"warren-load-{NAME}/worker-1/warren/small/cgroup.procs").read_text().split()
                seen["limits"] = limits_of(int(pids[0])) if pids else None
        finally:
            netns_hosts.down(directory, NAME, "/test")
    return seen | {"left": [path.name for path in CGROUPS.glob(f"warren-load-{NAME}")]}


@contextlib.contextmanager
def cgroup(path):
    path.mkdir()
    try:
        yield path
    finally:
        path.rmdir()


def call(function, *arguments, prefix=()):
    command = [*prefix, sys.executable, __file__, function, *arguments]
    return json.loads(subprocess.run(command, stdout=subprocess.PIPE, check=True).stdout)


def after(script, argument):
    """Return the prefix that runs a command after a shell script, which gets the argument as $0."""
    return ["sh", "-ec", f'{script}; exec "$@"', str(argument)]


def everything():
    delegated = (CGROUPS / "cgroup.subtree_control").read_text()
    seen = {"with controllers": run_containers()}
    with cgroup(CGROUPS / f"test-{NAME}") as group:
        # A cgroup that delegates nothing stands in for the root, as in a container.
        with cgroup(group / "root") as root:
            covered = ["unshare", "--mount", *after(f'mount --bind "$0" {CGROUPS}', root)]
            seen["without controllers"] = call("run_containers", prefix=covered)
        (group / "memory.max").write_text(str(200 * MB))
        seen["limited login"] = call("limits_of", prefix=after('echo $$ >"$0/cgroup.procs"', group))
    return seen | {"root is unchanged": (CGROUPS / "cgroup.subtree_control").read_text() == delegated}


if __name__ == "__main__":
    print(json.dumps(globals()[sys.argv[1]](*sys.argv[2:])))
