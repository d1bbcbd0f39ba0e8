# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How often ab.yml is right, on recorded comparisons of one Warren with itself.

Side by side: 12 rounds are drawn with replacement from those of one comparison in aa-rounds.csv, and each round's sides
are swapped at random. At most 2 % of such comparisons may be red. With one RPC 15 % slower on an idle machine, or lists
10 % slower on a busy one, 90 % must be red for it.

One after the other: the runs in aa-runs.csv are split at random. At most 5 % of the splits may have a false change.
With one measurement 10 % higher, the goal is `slower` in 90 %. Where that is missed, FLOORS guards today's figure.

`nox -s benchmark -- bench_ab`; exit code 1 if a figure is missed. To use your own runs, run ab.yml with one program on
both sides, and give its runs.csv in AA_RUNS. `bench_ab.py SUMMARY.JSON...` prints an aa-rounds.csv.
"""

from __future__ import annotations

import csv
import json
import os
import random
import sys
from pathlib import Path

from ansible_collections.warren.load.plugins.plugin_utils.comparing.changes import FASTER, SLOWER, compute_changes
from ansible_collections.warren.load.plugins.plugin_utils.comparing.gate import THRESHOLD, conclude
from ansible_collections.warren.load.plugins.plugin_utils.comparing.measures import CATALOG
from ansible_collections.warren.load.plugins.plugin_utils.results.measures import Measure

TRIALS, ROUNDS = 1000, 12
FLOORS = {"api-latency-p50": 0.6, "manager-cpu": 0.85, "allocated-per-call": 0.9}
RPCS = ("api-latency-p50", "create-p50", "delete-p50", "get-service-p50", "list-containers-p50", "heartbeat-p50")


def recorded(path):
    with open(path, encoding="utf-8", newline="") as stream:
        rows = list(csv.DictReader(stream))
    columns = {measure: f"{measure.id} ({measure.unit})" for measure in CATALOG}
    # The rate of calls is fixed, so the CPU per call of an older runs.csv is in proportion to the manager's CPU.
    rows = [{"manager-cpu (%)": row.get("cpu-per-call (ms)"), **row} for row in rows]
    return [{measure: float(row[name]) for measure, name in columns.items() if row.get(name)} for row in rows]


def measure_of(name):
    """The measures outside the catalog are those of the round's objectives: two medians, and else tails or means."""
    own = Measure(name, name, "", higher_is_better=name == "service-creation", tail=not name.endswith("p50"))
    return next((one for one in CATALOG if one.id == name), own)


def recorded_rounds():
    """Return each comparison's rounds, as {measure: new / base}."""
    found = {}
    with Path(__file__).with_name("aa-rounds.csv").open(encoding="utf-8", newline="") as stream:
        for row in csv.DictReader(stream):
            rounds = found.setdefault(row.pop("comparison"), [])
            rounds.append({measure_of(name): float(ratio) for name, ratio in row.items()})
    return found


def print_rounds(paths):
    table = None
    for path in map(Path, paths):
        changes = [one for one in json.loads(path.read_bytes())["changes"] if not measure_of(one["id"]).signed]
        if table is None:
            table = csv.DictWriter(sys.stdout, ["comparison", *(one["id"] for one in changes)], lineterminator="\n")
            table.writeheader()
        for at in range(len(changes[0]["base"])):
            ratios = {one["id"]: f"{one['new'][at] / (one['base'][at] or 1e-9):.4g}" for one in changes}
            table.writerow({"comparison": path.stem, **ratios})


def resampled(rounds, chance, slower="", factor=1.0):
    drawn = [(one, chance.choice((-1, 1))) for one in chance.choices(rounds, k=ROUNDS)]
    # An outlier makes a side slower, so the side with the lower value gets 1.
    base = {key: [max(1.0, one[key] ** -sign) for one, sign in drawn] for key in rounds[0]}
    new = {
        key: [max(1.0, one[key] ** sign) * (factor if key.id == slower else 1) for one, sign in drawn] for key in base
    }
    return compute_changes(base, new, THRESHOLD, new)


def split(runs, chance, raised=""):
    drawn = chance.sample(runs, len(runs) // 2 * 2)
    base = {key: [run[key] for run in drawn[::2] if key in run] for key in runs[0]}
    new = {key: [run[key] * (1.1 if key.id == raised else 1) for run in drawn[1::2] if key in run] for key in runs[0]}
    return compute_changes(base, new, THRESHOLD)


def share_slower(comparisons, name):
    return sum(one.verdict == SLOWER for found in comparisons for one in found if one.measure.id == name) / TRIALS


def side_by_side(chance):
    pools, missed = recorded_rounds(), False
    print(f"side by side, {sum(map(len, pools.values()))} rounds of {len(pools)} comparisons:")
    red = {}
    for name, rounds in pools.items():
        red[name] = sum(not conclude(resampled(rounds, chance))[1] for _trial in range(TRIALS)) / TRIALS
        print(f"  {name}: {red[name]:.1%} red")
    print(f"  unchanged: {sum(red.values()) / len(red):.1%} red (at most 2 %)")
    for name, machine, factor in (*((one, "idle", 1.15) for one in RPCS), (RPCS[0], "busy", 1.1)):
        own = [rounds for key, rounds in pools.items() if key.startswith(machine)]
        found = share_slower((resampled(chance.choice(own), chance, name, factor) for _trial in range(TRIALS)), name)
        print(f"  {name} {factor - 1:+.0%}, {machine}: slower in {found:.1%} (goal 90 %)")
        missed |= found < 0.9
    return missed or sum(red.values()) / len(red) > 0.02


def one_after_the_other(chance):
    runs = recorded(os.environ.get("AA_RUNS") or Path(__file__).with_name("aa-runs.csv"))
    same = [split(runs, chance) for _trial in range(TRIALS)]
    alarms = sum(any(one.verdict in (SLOWER, FASTER) for one in found) for found in same) / TRIALS
    print(f"one after the other, {len(runs) // 2} runs a side:")
    print(
        f"  unchanged: a false change in {alarms:.1%}, red in {sum(not conclude(one)[1] for one in same) / TRIALS:.1%}"
    )
    missed = alarms > 0.05
    for name, floor in FLOORS.items():
        found = share_slower((split(runs, chance, name) for _trial in range(TRIALS)), name)
        print(f"  {name} +10 %: slower in {found:.1%} (goal 90 %, fails below {floor:.0%})")
        missed |= found < floor
    return missed


def main():
    if sys.argv[1:]:
        print_rounds(sys.argv[1:])
        return 0
    chance = random.Random(1)
    return int(side_by_side(chance) | one_after_the_other(chance))


if __name__ == "__main__":
    sys.exit(main())
