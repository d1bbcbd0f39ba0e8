# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What the benchmarks of whole playbooks share: a sandbox, namespace hosts, and a line about the machine."""

from __future__ import annotations

import json
import os
import platform
import resource
import subprocess
import sys
import time
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.node.system import process_table

ROOT = Path(__file__).resolve().parents[6]
SIDE_VARIABLE = "WARREN_LOAD_BENCHMARK_SIDE"  # 0 or 1; two sides that run at once need their own ports and addresses
SIDE = int(os.environ.get(SIDE_VARIABLE, "0"))
PORT_BASE = 29500 + 200 * SIDE
# For benchmarks that need a whole run but not its timings: few timed calls, and objectives that no busy machine misses.
COUNTS = str(Path(__file__).resolve().parents[1] / "integration/counts.yml")
SHORT_RUN = {"warren_load_objectives_file": COUNTS, "warren_load_latency_calls": 100, "warren_load_latency_seconds": 2}


def machine() -> str:
    """What the figures were taken on."""
    try:
        cpu = next(line for line in Path("/proc/cpuinfo").read_text().splitlines() if line.startswith("model name"))
    except OSError, StopIteration:
        cpu = f": {platform.processor() or platform.machine()}"
    load = os.getloadavg()[0]
    return f"{os.cpu_count()} x{cpu.partition(':')[2]}, load {load:.1f} before, Python {platform.python_version()}"


def playbook(state: Path, name: str, **settings: t.Any) -> tuple[list[str], dict[str, str]]:
    """Command and environment that run a playbook of the repository on a sandbox below ``state``."""
    settings |= {
        "warren_load_state_dir": str(state),
        "warren_load_results_dir": str(state / "results"),
        "warren_load_port_base": PORT_BASE,
    }
    command = ["ansible-playbook", f"playbooks/{name}.yml", "-e", json.dumps(settings)]
    return command, {
        **os.environ,
        "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}",
    }


def run(state: Path, name: str, extra: t.Mapping[str, str] | None = None, **settings: t.Any) -> tuple[float, str]:
    """Run it to its end; its wall time in s and its output. A run that did not pass ends the benchmark."""
    command, environment = playbook(state, name, **settings)
    started = time.monotonic()
    done = subprocess.run(
        command, cwd=ROOT, check=False, capture_output=True, text=True, env={**environment, **(extra or {})}
    )
    if done.returncode:
        sys.exit(f"{name} ended with {done.returncode}:\n{done.stdout[-3000:]}{done.stderr[-1000:]}")
    return time.monotonic() - started, done.stdout


def measured(state: Path) -> dict[str, t.Any]:
    """The measurements of the newest run."""
    results = json.loads((state / "results/latest/results.json").read_text(encoding="utf-8"))
    return t.cast("dict[str, t.Any]", results["measurements"])


def play_on_hosts(
    folder: Path, name: str, exit_codes: tuple[int, ...] = (0,), side: int = SIDE, **settings: object
) -> float:
    """Run a playbook on namespace hosts below ``folder``; its wall time in s. Another exit code ends the benchmark."""
    words = ["ansible-playbook", "-i", "inventories/netns", f"playbooks/{name}.yml"]
    words += ["-e", json.dumps({"warren_load_netns_range": f"10.{250 - side}.0.0/16", "confirm": True, **settings})]
    environment = os.environ | {
        "WARREN_LOAD_NETNS_DIRECTORY": str(folder / "there"),
        "WARREN_LOAD_NETNS_NAME": f"{'bc'[side]}{os.getpid()}",
        "XDG_STATE_HOME": str(folder / "state"),
        "PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}",
    }
    began = time.monotonic()
    done = subprocess.run(words, cwd=ROOT, env=environment, capture_output=True, text=True, check=False)
    if done.returncode not in exit_codes:
        sys.exit(f"{name} ended with {done.returncode}:\n{done.stdout[-3000:]}{done.stderr[-1000:]}")
    return time.monotonic() - began


def children_cpu() -> float:
    """CPU seconds of the processes that have ended and were waited for."""
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def processes(state: Path) -> list[str]:
    """Command lines of what runs out of the sandbox."""
    return [command for command in process_table.command_lines().values() if f"{state}/" in command]
