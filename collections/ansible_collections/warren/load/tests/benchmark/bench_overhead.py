# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What whole playbooks cost beside the release, on Warren v1.6.0. Needs root, Linux and WARREN_BINARY.

The sides take turns, because a scorecard needs the whole machine. The arguments choose among `scorecard`, `hosts` and
`massive`. By default the last is left out, as it takes more than half an hour.
"""

from __future__ import annotations

import json
import os
import re
import subprocess
import sys
import tempfile
import time
import typing as t
from pathlib import Path

from ansible_collections.warren.load.tests.benchmark.cpu_meter import CpuMeter
from ansible_collections.warren.load.tests.benchmark.goals import NOT_AT_HAND, holds
from ansible_collections.warren.load.tests.benchmark.playbooks import SHORT_RUN, machine
from ansible_collections.warren.load.tests.benchmark.releases import (
    RELEASE,
    Figures,
    both_sides,
    judge,
    plain_environment,
)
from ansible_collections.warren.load.tests.support.netns import usable

SCORECARD_CPU, SCORECARD_TIME = "CPU of qualify (s)", "duration of qualify (s)"
SMALL_TIME, OUTSIDE_STEPS = "duration of load-small (s)", "load-small outside its steps (s)"
MASSIVE_TIME = "duration of load-massive (s)"
HOST_COUNTS = (5, 25)
LIMITS = {
    SCORECARD_CPU: 1.0,
    OUTSIDE_STEPS: 0.85,
    "CPU of load-small on 5 hosts (s)": 1.1,
    "CPU of load-small on 25 hosts (s)": 1.25,
    "CPU of cleanup on 5 hosts (s)": 0.8,
    "CPU of cleanup on 25 hosts (s)": 0.6,
    "CPU of cluster-down on 5 hosts (s)": 0.9,
    "CPU of cluster-down on 25 hosts (s)": 0.6,
    MASSIVE_TIME: 0.5,
}
MAX_SCORECARD_TIME = 2.9  # times the release's load-small
STEPS = ("create", "await", "latency")
HOT_FUNCTION = "ListContainers"


class Cost(t.NamedTuple):
    seconds: float
    cpu: float
    output: str


class Side:
    def __init__(self, tree: Path, meter: CpuMeter, folder: Path) -> None:
        self._tree, self._meter, self._folder = tree, meter, folder
        self._build = {"warren_load_binary": os.environ["WARREN_BINARY"]}
        self._in_sandbox = self._build | {"warren_load_state_dir": str(folder / "state")}

    def play(self, name: str, *options: str, exit_code: int = 0, **settings: object) -> Cost:
        command = [sys.executable, "-m", "ansible", "playbook", *options, f"playbooks/{name}.yml"]
        environment = plain_environment() | {
            "WARREN_LOAD_NETNS_DIRECTORY": str(self._folder / "hosts"),
            "WARREN_LOAD_NETNS_NAME": f"o{os.getpid()}",
            "XDG_STATE_HOME": str(self._folder),
        }
        began, cpu_before = time.monotonic(), self._meter.seconds()
        done = subprocess.run(
            [*command, "-e", json.dumps(settings)],
            cwd=self._tree,
            env=environment,
            stdin=subprocess.DEVNULL,
            capture_output=True,
            text=True,
            check=False,
        )
        if done.returncode != exit_code:
            sys.exit(f"{name} ended with {done.returncode} in the {self._tree.name}:\n{done.stdout[-3000:]}")
        return Cost(time.monotonic() - began, self._meter.seconds() - cpu_before, done.stdout)

    def scorecard(self) -> Figures:
        self.play("load-small", "--check", **self._in_sandbox)  # as for users, Python has compiled what it keeps
        small = self.play("load-small", **self._in_sandbox)
        phases = json.loads((self._tree / "results/latest/results.json").read_bytes())["run"]["phases"]
        in_steps = sum(phase["duration"] for phase in phases if phase["name"] in STEPS)
        scorecard = self.play("qualify", **self._in_sandbox)
        return {
            SMALL_TIME: small.seconds,
            OUTSIDE_STEPS: small.seconds - in_steps,
            SCORECARD_TIME: scorecard.seconds,
            SCORECARD_CPU: scorecard.cpu,
        }

    def hosts(self) -> Figures:
        figures, inventory = {}, ("-i", "inventories/netns", "-e", "warren_load_netns_range=10.248.0.0/16")
        settings = {
            "load-small": self._build | SHORT_RUN | {"services": 10},
            "cleanup": self._build,
            "cluster-down": {},
        }
        for count in HOST_COUNTS:
            try:
                self.play("hosts-up", *inventory, managers=1, workers=count - 1)
                self.play("cluster-up", *inventory, **self._build)
                for name, given in settings.items():
                    figures[f"CPU of {name} on {count} hosts (s)"] = self.play(name, *inventory, **given).cpu
            finally:
                self.play("hosts-down", *inventory, confirm=True)
        return figures

    def massive(self) -> Figures:
        run = self.play("load-massive", exit_code=2, **self._in_sandbox)
        if not re.search(rf"is\s+spent\s+in\s+\S*{HOT_FUNCTION}", run.output):
            sys.exit(f"load-massive does not name {HOT_FUNCTION} in the {self._tree.name}:\n{run.output[-3000:]}")
        return {MASSIVE_TIME: run.seconds}


def main(parts: list[str]) -> int:
    if not (usable() and os.environ.get("WARREN_BINARY")):
        print("skipped: this needs root, Linux and WARREN_BINARY")
        return NOT_AT_HAND
    print(machine(), flush=True)
    meter, held = CpuMeter(), []
    with both_sides(RELEASE) as trees:
        for part in parts:
            before, after = (_measure(part, tree, meter) for tree in trees)
            held.append(judge(before, after, {name: LIMITS[name] for name in LIMITS if name in after}, RELEASE))
            if SCORECARD_TIME in after:
                seconds, small = after[SCORECARD_TIME], before[SMALL_TIME]
                what = f"{SCORECARD_TIME}, {seconds:.0f} against load-small's {small:.0f} at {RELEASE}"
                print(f"{SCORECARD_TIME} at {RELEASE}: {before[SCORECARD_TIME]:.0f}")
                held.append(holds(what, seconds / small, MAX_SCORECARD_TIME))
    return int(not all(held))


def _measure(part: str, tree: Path, meter: CpuMeter) -> Figures:
    with tempfile.TemporaryDirectory(prefix="wl-") as folder:
        side = Side(tree, meter, Path(folder))
        return {"scorecard": side.scorecard, "hosts": side.hosts, "massive": side.massive}[part]()


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:] or ["scorecard", "hosts"]))
