# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What it costs to watch 150 containers of a host, and to remove them.

Needs root, Linux, containerd, runc and busybox-static.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.node.containers import containerd, containerd_events
from ansible_collections.warren.load.plugins.module_utils.node.system import process_table
from ansible_collections.warren.load.tests.benchmark.goals import NOT_AT_HAND
from ansible_collections.warren.load.tests.benchmark.playbooks import SIDE, children_cpu
from ansible_collections.warren.load.tests.benchmark.releases import Figures, compare
from ansible_collections.warren.load.tests.support import container_worlds
from ansible_collections.warren.load.tests.support.netns import Hosts, usable

WATCH, MEMORY, REMOVAL = "CPU of the watch (s)", "memory of its ctr (MB)", "CPU of the removal (s)"
LIMITS = {WATCH: 1.1, MEMORY: 1.1, REMOVAL: 1.1}
CONTAINERS = 150
WATCHED = 20.0  # seconds
IMAGE = "docker.io/library/busybox:latest"


def cpu() -> float:
    return children_cpu() + time.process_time()


def measure_in_host() -> Figures:
    """Measure, in a host whose containerd runs and has the image."""
    address = containerd.socket_path()
    ids = [f"one-{each}" for each in range(CONTAINERS)]
    with ThreadPoolExecutor(containerd.PARALLEL_DELETES) as pool:
        start = ("run", "--detach", "--null-io", IMAGE)
        list(pool.map(lambda each: containerd.run_ctr(address, *start, each, timeout=60), ids))
    watch = containerd_events.EventRecorder(lambda _line: None)
    began = cpu()
    watch.start()
    time.sleep(WATCHED)
    usage = process_table.usage(watch.pid)
    watch.close()
    watched = cpu()
    containerd.remove(address, ids)
    removed = cpu()
    if containerd.container_states(address):
        sys.exit("Containers are left.")
    return {WATCH: watched - began, MEMORY: usage.rss / 1e6, REMOVAL: removed - watched}


def measure() -> Figures:
    with tempfile.TemporaryDirectory() as name:
        hosts = Hosts(Path(name), os.getppid() % 100 * 2 + SIDE)
        image = container_worlds.write_image(Path(name) / "image.tar")
        try:
            hosts.up({"worker-1": "workers"})
            container_worlds.start_containerd(hosts, "worker-1")
            hosts.run("worker-1", f"ctr --namespace warren images import {image}")
            pid = str(hosts.there().hosts["worker-1"].pid)
            enter = ["nsenter", "--target", pid, "--mount", "--uts", "--ipc", "--net", "--pid"]
            return json.loads(subprocess.check_output([*enter, sys.executable, "-m", __spec__.name, "in-host"]))
        finally:
            hosts.down()


if __name__ == "__main__":
    if sys.argv[1:] == ["in-host"]:
        print(json.dumps(measure_in_host()))
    elif usable() and container_worlds.usable():
        sys.exit(compare(measure, LIMITS))
    else:
        print("skipped: needs root, Linux, containerd, runc and busybox-static")
        sys.exit(NOT_AT_HAND)
