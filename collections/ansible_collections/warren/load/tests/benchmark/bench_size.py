# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What a large load costs our own processes: by default 300 hollow nodes and 10 000 containers. Needs Linux.

It runs load-custom.yml in the sandbox, with services of 10 containers. The simulator has one manager, ideal costs and
the repair `placement`. The verdict is about the simulator and does not count, but all containers must run, and nothing
may be left. With any option, the figures are only printed, and the two sides run once, one after the other.
"""

from __future__ import annotations

import argparse
import math
import subprocess
import sys
import tempfile
import time
from collections import Counter
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.node.system import process_table
from ansible_collections.warren.load.tests.benchmark.goals import NOT_AT_HAND
from ansible_collections.warren.load.tests.benchmark.playbooks import ROOT, children_cpu, measured, playbook, processes
from ansible_collections.warren.load.tests.benchmark.releases import RELEASE, Figures, compare

NODES, CONTAINERS, REPLICAS = 300, 10_000, 10
ROUNDS = 3  # CPU time follows a run's length, which depends on where its phases fall between the manager's ticks
MARK = "WARREN_LOAD_BENCHMARK"  # in the environment of all that a playbook starts
INTERVAL = 0.5  # seconds between two samples
ANSIBLE, GENERATOR, HOLLOW, SIMULATOR = "Ansible", "load generator", "hollow workers", "simulator"
# By a word of the command line. Modules that Ansible waits for count as Ansible.
PARTS = {"hollow-workers": HOLLOW, "--bind-addr": SIMULATOR, "/sampler/settings.json": GENERATOR} | {
    f"AnsiballZ_{phase}": GENERATOR for phase in ("create", "await_containers", "latency", "cleanup")
}
LIMITS = {
    f"{ANSIBLE}: CPU (s)": 1.1,
    f"{GENERATOR}: CPU (s)": 1.1,
    f"{HOLLOW}: CPU (s)": 1.1,
    f"{SIMULATOR}: CPU (s)": 1.1,
    f"{GENERATOR}: memory (MB)": 1.1,
    f"{HOLLOW}: memory (MB)": 1.1,
    f"{SIMULATOR}: memory (MB)": 1.1,
}


def own_processes(state: Path) -> list[tuple[str, process_table.Usage]]:
    """The part and the usage of each process of the run."""
    found = []
    for pid in process_table.pids():
        try:
            ours = f"{MARK}={state}".encode() in Path(f"/proc/{pid}/environ").read_bytes().split(b"\0")
        except OSError:
            continue
        if ours and (usage := process_table.usage(pid)):
            command = " ".join(process_table.command_line(pid))
            found.append((next((part for text, part in PARTS.items() if text in command), ANSIBLE), usage))
    return found


def measure(state: Path, nodes: int, containers: int) -> Figures:
    """Run the load test, and return each part's CPU time and peak memory. Shared pages count for each process."""
    command, environment = playbook(
        state,
        "load-custom",
        services=containers // REPLICAS,
        replicas=REPLICAS,
        warren_load_workers=nodes,
        warren_load_managers=1,
        warren_load_costs="ideal",
        warren_load_repairs="placement",
        warren_load_latency_calls=250,
        warren_load_latency_rate=25,
    )
    memory, latest = Counter[str](), {}
    began, before, log = time.monotonic(), children_cpu(), state.with_suffix(".log")
    environment |= {MARK: str(state)}
    with log.open("w") as out, subprocess.Popen(command, cwd=ROOT, env=environment, stdout=out, stderr=out) as play:
        while play.poll() is None:
            now = Counter[str]()
            for part, usage in own_processes(state):
                latest[part, usage.pid, usage.start] = usage.cpu or 0.0
                now[part] += usage.rss >> 20
            memory |= now
            time.sleep(INTERVAL)
    wall = time.monotonic() - began
    cpu = {part: sum(used for key, used in latest.items() if key[0] == part) for part in set(PARTS.values())}
    cpu[ANSIBLE] = children_cpu() - before
    if "\nVerdict: " not in log.read_text():
        sys.exit(f"load-custom gave no verdict:\n{log.read_text()[-4000:]}")
    found = measured(state)
    waited, cleanup = found["await"], found["cleanup"]
    left = cleanup["services_left"] + cleanup["containers_left"] + len(processes(state))
    print(
        f"{ROOT.name}: {waited['nodes_ready']} nodes ready and {waited['running']} containers running, {wall:.0f} s, "
        f"{found['hollow']['missed_deadlines']} deadlines missed, {left} left"
    )
    if left or (waited["running"], waited["nodes_ready"]) != (containers, nodes):
        sys.exit(f"Not all containers ran, or something is left:\n{log.read_text()[-4000:]}")
    figures = {f"{part}: CPU (s)": used for part, used in cpu.items()}
    return figures | {f"{part}: memory (MB)": peak for part, peak in memory.items()}


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--nodes", type=int, default=NODES)
    parser.add_argument("--containers", type=int, default=CONTAINERS, help="a multiple of 10")
    parser.add_argument("--release", default=RELEASE, help="the commit to compare with")
    options = parser.parse_args()
    if sys.platform != "linux":
        print("skipped: it reads /proc")
        return NOT_AT_HAND
    is_default = options == parser.parse_args([])
    with tempfile.TemporaryDirectory(prefix="warren-load-bench-") as folder:
        return compare(
            lambda: measure(Path(folder, "state"), options.nodes, options.containers),
            LIMITS if is_default else dict.fromkeys(LIMITS, math.inf),
            release=options.release,
            together=is_default,
            rounds=ROUNDS if is_default else 1,
        )


if __name__ == "__main__":
    sys.exit(main())
