# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What whole playbooks cost beside the release, on Warren v1.6.0. Needs root, Linux and WARREN_BINARY.

The sides take turns, because a scorecard needs the whole machine. The arguments choose among `short`, `small`,
`scorecard`, `hosts` and `massive`.
"""

from __future__ import annotations

import contextlib
import json
import os
import re
import subprocess
import sys
import tempfile
import time
import typing as t
from collections.abc import Container, Iterator
from pathlib import Path

from ansible_collections.warren.load.tests.benchmark.cpu_meter import CpuMeter
from ansible_collections.warren.load.tests.benchmark.goals import NOT_AT_HAND, Limit
from ansible_collections.warren.load.tests.benchmark.playbooks import SHORT_RUN, machine
from ansible_collections.warren.load.tests.benchmark.releases import (
    RELEASE,
    Figures,
    both_sides,
    judge,
    means,
    plain_environment,
)
from ansible_collections.warren.load.tests.support.netns import usable

SCORECARD_CPU, SCORECARD_TIME = "CPU of qualify (s)", "duration of qualify (s)"
SMALL_TIME, OUTSIDE_STEPS = "duration of load-small (s)", "load-small outside its steps (s)"
MASSIVE_TIME = "duration of load-massive (s)"
HOST_COUNTS, ON_HOSTS = (5, 25), ("load-small", "cleanup", "cluster-down")
SHORT_CPU = "CPU of a short load test (s)"
LIMITS: dict[str, float | Limit] = {
    SHORT_CPU: Limit(0.9, goal=0.9),
    SMALL_TIME: 1.05,
    OUTSIDE_STEPS: 1.1,
    SCORECARD_CPU: 1.1,
    SCORECARD_TIME: Limit(1.0, goal=0.85),
    **{f"CPU of {name} on {count} hosts (s)": 1.1 for name in ON_HOSTS for count in HOST_COUNTS},
    MASSIVE_TIME: Limit(0.5, goal=0.5),
}
# The cleanup waits for Warren's timers, so single runs differ by 5 s. A VM's speed can change by a third between turns.
ROUNDS = {"small": 3, "hosts": 3}
STEPS = ("create", "await", "latency")
HOT_FUNCTION = "ListContainers"
SLOW_CALL = re.compile(r"^! .* took \d.*", re.MULTILINE)
PARTS = ("short", "small", "scorecard", "hosts", "massive")


class Cost(t.NamedTuple):
    seconds: float
    cpu: float
    output: str


class Side:
    def __init__(self, tree: Path, meter: CpuMeter, folder: Path) -> None:
        self._tree, self._meter, self._folder = tree, meter, folder
        self._build = {"warren_load_binary": os.environ["WARREN_BINARY"]}
        self._in_sandbox = self._build | {"warren_load_state_dir": str(folder / "state")}

    def play(self, name: str, *options: str, exit_codes: Container[int] = (0,), **settings: object) -> Cost:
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
        if done.returncode not in exit_codes:
            sys.exit(f"{name} ended with {done.returncode} in the {self._tree.name}:\n{done.stdout[-3000:]}")
        return Cost(time.monotonic() - began, self._meter.seconds() - cpu_before, done.stdout)

    def warm_up(self) -> None:
        """Have Python compile what it keeps, as it has for users."""
        self.play("load-small", "--check", **self._in_sandbox)

    def short(self) -> Figures:
        self.play("load-small", **self._in_sandbox, **SHORT_RUN)  # users keep their state folder
        return {SHORT_CPU: self.play("load-small", **self._in_sandbox, **SHORT_RUN).cpu}

    def small(self) -> Figures:
        small = self.play("load-small", **self._in_sandbox)
        phases = json.loads((self._tree / "results/latest/results.json").read_bytes())["run"]["phases"]
        in_steps = sum(phase["duration"] for phase in phases if phase["name"] in STEPS)
        return {SMALL_TIME: small.seconds, OUTSIDE_STEPS: small.seconds - in_steps}

    def scorecard(self) -> Figures:
        is_ours = self._tree.name == "checkout"
        # The release's scorecard is `invalid` on a busy machine, but has still run all its parts.
        scorecard = self.play("qualify", exit_codes=(0,) if is_ours else (0, 2), **self._in_sandbox)
        verdict = json.loads((self._tree / "results/latest-qualify/summary.json").read_bytes())["verdict"]
        if verdict not in ("pass", "invalid"):
            sys.exit(f"qualify ended with {verdict} in the {self._tree.name}:\n{scorecard.output[-3000:]}")
        if is_ours and (warning := SLOW_CALL.search(scorecard.output)):
            sys.exit(f"The scorecard warns of a slow call: {warning[0]}")
        return {SCORECARD_TIME: scorecard.seconds, SCORECARD_CPU: scorecard.cpu}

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
        run = self.play("load-massive", exit_codes=(2,), **self._in_sandbox)
        sites = json.loads((self._tree / "results/latest/results.json").read_bytes())["measurements"]["sites"]
        hottest = max((site for site in sites if site["kind"] == "cpu"), key=lambda site: site["share"])
        if not hottest["function"].endswith(HOT_FUNCTION):
            sys.exit(f"load-massive does not name {HOT_FUNCTION} in the {self._tree.name}:\n{run.output[-3000:]}")
        return {MASSIVE_TIME: run.seconds}


def main(parts: list[str]) -> int:
    if not (usable() and os.environ.get("WARREN_BINARY")):
        print("skipped: this needs root, Linux and WARREN_BINARY")
        return NOT_AT_HAND
    print(machine(), flush=True)
    meter, held = CpuMeter(), []
    with both_sides(RELEASE) as trees:
        for tree in trees:
            with _side(tree, meter) as side:
                side.warm_up()
        for part in parts:
            pairs = [[_measure(part, tree, meter) for tree in trees] for _round in range(ROUNDS.get(part, 1))]
            before, after = map(means, zip(*pairs, strict=True))
            held.append(judge(before, after, {name: LIMITS[name] for name in LIMITS if name in after}, RELEASE))
    return int(not all(held))


@contextlib.contextmanager
def _side(tree: Path, meter: CpuMeter) -> Iterator[Side]:
    with tempfile.TemporaryDirectory(prefix="wl-") as folder:
        yield Side(tree, meter, Path(folder))


def _measure(part: str, tree: Path, meter: CpuMeter) -> Figures:
    with _side(tree, meter) as side:
        return getattr(side, part)()


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:] or list(PARTS)))
