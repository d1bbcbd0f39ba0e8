# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What 1000 hollow nodes and 100 000 containers cost, and how that grows from a tenth of the containers.

It runs load-custom.yml on the sandbox twice, with services of 10 containers. The simulator has one manager, ideal costs
and the repair `placement`. The sandbox is wiped at the end, so the cleanup does not purge container records.
The verdicts are about the simulator and do not count. Figures to hold:

- all containers run, nothing is left, and the playbook ends within 30 min;
- the hollow workers take at most 1 GB, and so do Ansible and the load generator together;
- at ten times the containers, each of our parts takes at most twelve times the CPU and the memory.

`python -m ansible_collections.warren.load.tests.benchmark.bench_size [--nodes N] [--containers N]`. Needs Linux, else
it is skipped (exit code 77); exit code 1 if a figure is missed.
"""

from __future__ import annotations

import argparse
import dataclasses
import os
import resource
import subprocess
import sys
import tempfile
import time
from collections import Counter
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.node import process_table
from ansible_collections.warren.load.tests.benchmark.playbooks import ROOT, machine, measured, playbook, processes

SECONDS, MEGABYTES, GROWTH = 1800.0, 1000.0, 12.0
REPLICAS = 10
MARK = "WARREN_LOAD_BENCHMARK"  # in the environment of all that a playbook starts
INTERVAL = 0.5  # seconds between two samples
ANSIBLE, GENERATOR, HOLLOW, SIMULATOR = "Ansible", "load generator", "hollow workers", "simulator"
CONTROLLER = "Ansible and load generator"
# By a word of the command line. Modules that Ansible waits for count as Ansible.
PARTS = {"hollow-workers": HOLLOW, "--bind-addr": SIMULATOR, "sampler.pyz": GENERATOR} | {
    f"AnsiballZ_{phase}": GENERATOR for phase in ("create", "await_containers", "latency", "cleanup")
}


@dataclasses.dataclass
class Cost:
    """Of one run: CPU seconds and peak MB by part. Pages that processes share count for each of them."""

    cpu: dict[str, float] = dataclasses.field(default_factory=dict)
    memory: Counter[str] = dataclasses.field(default_factory=Counter)
    held: bool = False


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


def children_cpu() -> float:
    """CPU seconds of the processes that were waited for. Ansible's forks are too short-lived to be sampled."""
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def measure(state: Path, nodes: int, containers: int) -> Cost:
    """Run the load test, and print how it went."""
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
    cost, latest = Cost(), {}
    began, before, log = time.monotonic(), children_cpu(), state.with_suffix(".log")
    environment |= {MARK: str(state)}
    with log.open("w") as out, subprocess.Popen(command, cwd=ROOT, env=environment, stdout=out, stderr=out) as play:
        while play.poll() is None:
            now = Counter[str]()
            for part, usage in own_processes(state):
                latest[part, usage.pid, usage.start] = usage.cpu or 0.0
                now[part] += usage.rss >> 20
            now[CONTROLLER] = now[ANSIBLE] + now[GENERATOR]
            cost.memory |= now
            time.sleep(INTERVAL)
    wall = time.monotonic() - began
    cost.cpu.update({part: sum(cpu for key, cpu in latest.items() if key[0] == part) for part in set(PARTS.values())})
    cost.cpu.update({ANSIBLE: children_cpu() - before})
    if "\nVerdict: " not in log.read_text():
        sys.exit(f"load-custom gave no verdict:\n{log.read_text()[-4000:]}")
    found = measured(state)
    waited, cleanup = found["await"], found["cleanup"]
    left = cleanup["services_left"] + cleanup["containers_left"] + len(processes(state))
    cost.held = wall <= SECONDS and not left and (waited["running"], waited["nodes_ready"]) == (containers, nodes)
    print(
        f"{waited['nodes_ready']} of {nodes} nodes ready, {waited['running']} of {containers} containers running: "
        f"{wall:.0f} s (at most {SECONDS:.0f}), of which create {found['create']['duration']:.0f} s, "
        f"await {waited['duration']:.0f} s and cleanup {cleanup['duration']:.0f} s; left {left}; "
        f"{found['hollow']['missed_deadlines']} deadlines missed: {word(cost.held)}",
        flush=True,
    )
    return cost


def word(held: bool) -> str:
    """The end of a figure's line."""
    return "holds" if held else "MISSED"


def main() -> int:
    """Measure both sizes, and compare them."""
    parser = argparse.ArgumentParser(description=__doc__.partition("\n")[0])
    parser.add_argument("--nodes", type=int, default=1000)
    parser.add_argument("--containers", type=int, default=100_000, help="of the larger run; a multiple of 100")
    arguments = parser.parse_args()
    if sys.platform != "linux":
        print("skipped: it reads /proc")
        return 77
    print(f"{machine()}, {len(os.sched_getaffinity(0))} cores allowed", flush=True)
    with tempfile.TemporaryDirectory(prefix="warren-load-bench-") as folder:
        small = measure(Path(folder, "small"), arguments.nodes, arguments.containers // 10)
        large = measure(Path(folder, "large"), arguments.nodes, arguments.containers)
    held = [small.held, large.held]
    for part in (ANSIBLE, GENERATOR, HOLLOW, SIMULATOR):
        cpu, memory = large.cpu[part] / small.cpu[part], large.memory[part] / small.memory[part]
        held.append(max(cpu, memory) <= GROWTH)
        print(
            f"{part}: CPU {small.cpu[part]:.0f} to {large.cpu[part]:.0f} s ({cpu:.1f} times), memory "
            f"{small.memory[part]} to {large.memory[part]} MB ({memory:.1f} times), "
            f"at most {GROWTH:.0f} times: {word(held[-1])}"
        )
    for part in (CONTROLLER, HOLLOW):
        held.append(large.memory[part] <= MEGABYTES)
        print(f"{part}: {large.memory[part]} MB (at most {MEGABYTES:.0f}): {word(held[-1])}")
    return 0 if all(held) else 1


if __name__ == "__main__":
    sys.exit(main())
