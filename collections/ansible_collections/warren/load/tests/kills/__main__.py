# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What kill -9 at a random moment costs: a part of each of many runs is killed, and what is left is counted.

    python -m ansible_collections.warren.load.tests.kills [--runs 100] [--seed N] [--folder .cache/kills]

Runs are made one after another, each from the seed and its number. With the same seed it goes on where it ended. What
plays said is in the folder of a run, which stays where a goal was missed.
"""

from __future__ import annotations

import argparse
import contextlib
import csv
import dataclasses
import json
import os
import random
import secrets
import shutil
import signal
import sys
import time
import typing as t
from pathlib import Path

from ansible_collections.warren.load.plugins.module_utils.api.dialect import Dialect
from ansible_collections.warren.load.plugins.module_utils.records import journal
from ansible_collections.warren.load.tests.support.plays import PHASES, ROOT, Place, Play, inventory_of, records_of
from ansible_collections.warren.load.tests.support.worlds import World, free_ports, simulator

Row = dict[str, t.Any]
COUNTS = Path(__file__).parents[1] / "integration/counts.yml"  # all objectives but times
MOST_LOST = 1.0  # seconds of results


@dataclasses.dataclass(frozen=True)
class Target:
    """What is killed: the process with ``words`` in its command line, of a run of ``playbook``.

    ``apart``: the cluster is not the run's own, so that what the run leaves on it can be counted.
    ``needed``: without it a run may not be green. ``lives``: for so many s only, somewhere within the run.
    """

    name: str
    words: str = ""
    playbook: str = "load-small"
    apart: bool = False
    needed: bool = True
    lives: float = 0.0

    def pid(self, place: Place, play: Play) -> int | None:
        """Its process, None where none runs now."""
        if self.name == "controller":
            return play.pid if play.going_on else None
        left = place.left()
        if self.name == "engine":
            pid = place.status().get("pid")
            return pid if pid in left else None
        return next((pid for pid, command in left.items() if self.words in command), None)


TARGETS = (
    Target("controller", apart=True),
    Target("engine", apart=True),
    Target("simulator", "cluster init"),
    Target("fleet", "hollow-workers start"),
    # Its figures are missing then, and are not judged.
    Target("sampler", "node.sampler.resource_sampling", apart=True, needed=False),
    # Without it the run undoes its fault itself.
    Target("watchdog", "node.faults.watchdog", playbook="leader-loss", needed=False, lives=2.0),
)
LATENCY = {"warren_load_latency_calls": 300, "warren_load_latency_rate": 60}
FAULT = {
    "services": 24,
    "warren_load_create_rate": 4,
    "warren_load_managers": 3,
    "warren_load_fault": "pause",
    "warren_load_fault_after": 1,
    "warren_load_fault_seconds": 2,
}


def newest(work_dir: Path, status: Row) -> float:
    """Unix time of the newest thing that is known of the phase that was under way."""
    samples = work_dir / f"{status['phase']}-samples.csv"
    if samples.exists() and status["phase"] == "latency":  # the other phases have their results in the journal
        rows = samples.read_text(encoding="ascii").splitlines()
        calls = [row for row in csv.DictReader(rows) if row["done_s"]]
        # Without a row, all is lost that the status counts. In the warm-up it counts none.
        began = float(status["updated"] - status["done"] / LATENCY["warren_load_latency_rate"])
        return max((float(row["origin_unix_s"]) + float(row["done_s"]) for row in calls), default=began)
    events = [event["t"] for event in journal.read(work_dir / "journal.jsonl")]
    return float(max([status["updated"], *events]))


def run_and_kill(target: Target, draw: random.Random, folder: Path, world: World | None, lasts: float) -> Row | None:
    """A run in which the target is killed, and what became of it; None where it was over before."""
    inventory, variables = ROOT / "inventories/sandbox", {"warren_load_port_base": free_ports(30), **LATENCY}
    if world is not None:
        inventory = inventory_of(world, folder)
    else:
        variables["warren_load_managers"] = 1
    place = Place(folder, inventory, {**variables, "warren_load_objectives_file": str(COUNTS)})
    try:
        play = place.start(target.playbook, **(FAULT if target.playbook == "leader-loss" else {}))
        moment = time.monotonic() + (0.0 if target.lives else draw.uniform(0.0, lasts))
        while time.monotonic() < moment and play.going_on:
            time.sleep(0.01)
        while (pid := target.pid(place, play)) is None and play.going_on:
            time.sleep(0.05)
        time.sleep(draw.uniform(0.0, target.lives))
        if pid is None or pid != target.pid(place, play):
            if play.wait() != 0 and target.playbook != "leader-loss":  # which fails as on Warren: workers stay lost
                raise SystemExit(f"{target.playbook} failed though nothing was killed: see {folder}/log")
            return None
        status = place.status()
        checked = any(mark["task"] == PHASES["preflight"] for mark in play.marks())
        struck = time.time()
        os.kill(pid, signal.SIGKILL)
        code = play.wait()
        row: Row = {"target": target.name, "phase": status.get("phase", ""), "exit": code, "lost": 0.0}
        over = status.get("phase") == "cleanup" and status["done"] >= status["total"]
        if target.name == "engine":
            work_dir = max(place.state.rglob("runs/2*"))
            row["lost"] = round(max(0.0, struck - newest(work_dir, status)), 2)
            # A phase that has delivered its result only has to exit.
            ends = [event for event in journal.read(work_dir / "journal.jsonl") if event["event"] == "phase-ended"]
            over = any(event["phase"] == status["phase"] and event["t"] <= struck for event in ends)
        if target.name == "controller":
            place.wait_for_engines()
            begun = list(place.results.glob("2*/begun.json"))
            report = place.start("report", run=begun[0].parent.name) if begun else None
            code = report.wait() if report else code
            row["report"] = code
        # Before preflight it is started again, and after the last phase nobody needs it: that takes nothing from a run.
        row["green"] = code == 0 and target.needed and checked and not over
        cleaned = place.start("cleanup").wait() == 0
        with contextlib.suppress(AssertionError):  # what is left then is counted
            place.wait_until_gone()
        records = records_of(world) if world is not None else 0
        row["left"] = records + len(place.locks()) + len(place.left()) + (not cleaned)
        return row
    finally:
        place.kill_all()


def main() -> int:
    """Run what is missing of the series, and print what it shows; 1 where a goal is missed."""
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--runs", type=int, default=100)
    parser.add_argument("--seed", type=int, default=secrets.randbits(32))
    parser.add_argument("--folder", type=Path, default=Path(".cache/kills"))
    given = parser.parse_args()
    folder = given.folder.absolute()
    folder.mkdir(parents=True, exist_ok=True)
    path = folder / f"{given.seed}.jsonl"
    rows = [json.loads(line) for line in path.read_text(encoding="utf-8").splitlines()] if path.exists() else []
    print(f"seed {given.seed}: {len(rows)} of {given.runs} runs are done", flush=True)
    # Seconds that a run takes here. The first of each kind ends before its kill, and so measures them.
    lasts = {(target.playbook, target.apart): 1e6 for target in TARGETS}
    with World(simulator(Dialect.TASKS, 10.0), managers=1) as world, world.fleet(2) as fleet, path.open("a") as kept:
        fleet.wait_registered()
        while len(rows) < given.runs:
            number = len(rows)
            target = TARGETS[number % len(TARGETS)]
            draw = random.Random(f"{given.seed} {number}")
            kind, row = (target.playbook, target.apart), None
            while row is None:
                place = folder / f"run-{number}"
                shutil.rmtree(place, ignore_errors=True)
                began = time.monotonic()
                place.mkdir()
                with (place / "log").open("w", encoding="utf-8") as log, contextlib.redirect_stdout(log):
                    row = run_and_kill(target, draw, place, world if target.apart else None, lasts[kind])
                if row is None:
                    lasts[kind] = time.monotonic() - began
            rows.append(row)
            kept.write(f"{json.dumps(row)}\n")
            kept.flush()
            print(f"{len(rows)} of {given.runs}: {row}", flush=True)
            if not row["green"] and not row["left"] and row["lost"] <= MOST_LOST:
                shutil.rmtree(place)
    return told(rows, given.seed)


def told(rows: list[Row], seed: int) -> int:
    """Print the figures; 1 where a goal is missed."""
    lost = max((row["lost"] for row in rows), default=0.0)
    left, green = sum(row["left"] for row in rows), sum(row["green"] for row in rows)
    good = bool(rows) and lost <= MOST_LOST and not left and not green
    print(f"seed {seed}, {len(rows)} runs, one process of each killed at a random moment:")
    print(f"  results lost, at most   {lost:.2f} s  (goal: {MOST_LOST:g})")
    print(f"  left after cleanup.yml  {left}  (goal: 0)")
    print(f"  false greens            {green}  (goal: 0)")
    print("All goals are met." if good else "A goal is missed.")
    return 0 if good else 1


if __name__ == "__main__":
    sys.exit(main())
