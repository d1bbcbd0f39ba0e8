# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What it costs to watch the containers of a host, and to remove them.

Figures to hold, with 150 and with 1000 containers (or as many as the arguments say): the watch takes at most 1 % of a
core and 30 MB, and a death is written down within 1 s. 150 containers are removed within 5 s. What lists at intervals
of 5 s would take is printed beside it. Needs root, Linux, and containerd, runc and busybox-static, else it is skipped
(exit code 77); exit code 1 if a figure is missed.
"""

from __future__ import annotations

import os
import resource
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[5]))  # the folder that holds ansible_collections

from ansible_collections.warren.load.plugins.module_utils.node import containerd, containerd_events, process_table
from ansible_collections.warren.load.tests.benchmark.goals import holds
from ansible_collections.warren.load.tests.benchmark.playbooks import machine
from ansible_collections.warren.load.tests.support import container_worlds
from ansible_collections.warren.load.tests.support.netns import Hosts, usable

WATCHED = 30.0  # seconds
IMAGE = "docker.io/library/busybox:latest"
NUMBERS = ("150", "1000")
CPU, MEMORY, SEEN = 1.0, 30.0, 1.0  # % of a core, MB, s
REMOVED, AT_MOST = 5.0, 150  # s for as many containers; more are limited by the CPU


def spent() -> float:
    """CPU seconds of the children that have ended."""
    usage = resource.getrusage(resource.RUSAGE_CHILDREN)
    return usage.ru_utime + usage.ru_stime


def inside(number: int) -> int:
    """Measure, in a host whose containerd runs and has the image."""
    address = containerd.socket_path()
    ids = [f"one-{each}" for each in range(number)]
    with ThreadPoolExecutor(containerd.PARALLEL_DELETES) as pool:
        start = ("run", "--detach", "--null-io", IMAGE)
        list(pool.map(lambda each: containerd.run_ctr(address, *start, each, timeout=60), ids))
    lines: list[tuple[float, str]] = []
    watch = containerd_events.EventRecorder(lambda line: lines.append((time.time(), line)))
    began = spent()
    watch.start()
    time.sleep(WATCHED)
    containerd_before = spent()
    containerd.run_ctr(address, "tasks", "kill", "--signal", "KILL", ids[0])
    own = spent() - containerd_before
    while not any(",exit," in line for _when, line in lines):
        time.sleep(0.01)
    when, line = next(each for each in lines if ",exit," in each[1])
    pid = watch.pid or 0
    usage = process_table.usage(pid)
    watch.close()
    cpu = 100 * (spent() - began - own) / WATCHED
    held = [
        holds("the watch, its start included", cpu, "% of a core", CPU),
        holds("memory of its ctr", (usage.rss if usage else 0) / (1 << 20), "MB", MEMORY),
        holds("from a death until it is written down", when - float(line.partition(",")[0]), "s", SEEN),
    ]
    before = spent()
    containerd.container_states(address)
    print(f"a look every 5 s instead would take {100 * (spent() - before) / 5:.2f} % of a core, and containerd's part")
    begun = time.monotonic()
    containerd.remove(address, ids)
    lasted = time.monotonic() - begun
    if number <= AT_MOST:
        held.append(holds(f"removing {number} containers", lasted, "s", REMOVED, 7.84))
    else:
        print(f"removing {number} containers: {lasted:.0f} s")
    return 0 if all(held) and not containerd.container_states(address) else 1


def main() -> int:
    """Make a host, and measure there."""
    if sys.argv[1:2] == ["inside"]:
        return inside(int(sys.argv[2]))
    if sys.platform != "linux" or not usable() or not container_worlds.usable():
        print("skipped: needs root, Linux, containerd, runc and busybox-static")
        return 77
    print(machine())
    with tempfile.TemporaryDirectory() as name:
        hosts = Hosts(Path(name), os.getpid() % 200)
        image = container_worlds.write_image(Path(name) / "image.tar")
        try:
            hosts.up({"worker-1": "workers"})
            container_worlds.start_containerd(hosts, "worker-1")
            hosts.run("worker-1", f"ctr --namespace warren images import {image}")
            pid = str(hosts.there().hosts["worker-1"].pid)
            enter = ["nsenter", "--target", pid, "--mount", "--uts", "--ipc", "--net", "--pid"]
            command = [*enter, sys.executable, __file__, "inside"]
            codes = [subprocess.run([*command, each], check=False).returncode for each in sys.argv[1:] or NUMBERS]
            return max(codes)
        finally:
            hosts.down()


if __name__ == "__main__":
    sys.exit(main())
