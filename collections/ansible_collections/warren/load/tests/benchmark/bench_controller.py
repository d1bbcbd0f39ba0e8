# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What it costs the controller to wait for a phase and show its progress. Needs Linux.

A run plans few calls over a long time, so that nearly all of the phase latency is waiting. Counted is the CPU of
ansible-playbook, of its worker process and of the commands with which that polls the generator. The engine is not: it
would be on another host.
"""

from __future__ import annotations

import os
import subprocess
import sys
import tempfile
import time
from pathlib import Path

from ansible_collections.warren.load.tests.benchmark.goals import NOT_AT_HAND
from ansible_collections.warren.load.tests.benchmark.playbooks import ROOT, playbook
from ansible_collections.warren.load.tests.benchmark.releases import Figures, compare

CPU = "controller CPU while it waits (% of a core)"
LIMITS = {CPU: 1.1}
RATE = 5.0  # calls a second
SECONDS = 40.0
MARGIN = 5.0  # seconds left out at both ends of the phase


def family(pid: int) -> dict[int, float]:
    """CPU seconds, those of ended children included, of a process and its children, by pid."""
    tick = os.sysconf("SC_CLK_TCK")
    found = {}
    for entry in Path("/proc").glob("[0-9]*"):
        try:
            fields = (entry / "stat").read_text(encoding="utf-8").rpartition(")")[2].split()
        except OSError:
            continue  # it has ended meanwhile
        if int(entry.name) == pid or int(fields[1]) == pid:
            found[int(entry.name)] = sum(map(int, fields[11:15])) / tick
    return found


def measure() -> Figures:
    calls = round((SECONDS + 2 * MARGIN) * RATE)
    with tempfile.TemporaryDirectory(prefix="warren-load-bench-") as folder:
        settings = {"services": 5, "warren_load_latency_rate": RATE, "warren_load_latency_calls": calls}
        command, environment = playbook(Path(folder), "load-small", **settings)
        environment["PYTHONUNBUFFERED"] = "1"
        with subprocess.Popen(command, cwd=ROOT, env=environment, stdout=subprocess.PIPE, text=True) as run:
            assert run.stdout
            for line in run.stdout:
                if line.startswith("latency "):
                    break
            time.sleep(MARGIN)
            before, begun = family(run.pid), time.monotonic()
            time.sleep(SECONDS)
            after, took = family(run.pid), time.monotonic() - begun
            rest = run.stdout.read()
    if run.returncode not in (0, 2) or "latency " not in rest:
        sys.exit(f"the run ended with {run.returncode}, or the phase ended too early:\n{rest[-2000:]}")
    return {CPU: 100 * sum(after[pid] - before[pid] for pid in before.keys() & after.keys()) / took}


if __name__ == "__main__":
    if sys.platform != "linux":
        print("skipped: it reads /proc")
        sys.exit(NOT_AT_HAND)
    sys.exit(compare(measure, LIMITS))
