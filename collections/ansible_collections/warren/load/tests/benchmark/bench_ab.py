# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How often ab.yml is right, on recorded comparisons of one Warren with itself.

Side by side: 12 rounds are drawn with replacement from those of one comparison in aa-rounds.csv, and each round's sides
are swapped at random. If they do not decide, 8 more follow, as in ab.yml. At most 2 % of such comparisons may be red.
With one RPC 15 % slower on an idle machine, or lists 10 % slower on a busy one, 90 % must be red for it.

Large rounds: for each size, rounds are drawn without replacement from all those in aa-large-rounds.csv, and their sides
are swapped at random. Together, the sizes may make at most 1 % of comparisons red.

One after the other: the runs in aa-runs.csv are split at random. At most 5 % of the splits may have a false change.
With one measurement 10 % higher, the goal is `slower` in 90 %. Where that is missed, FLOORS guards today's figure.

To use your own runs, run ab.yml with one program on both sides, and give its runs.csv in AA_RUNS. Given paths of
summary.json files, this prints an aa-rounds.csv, and with `--large` first, an aa-large-rounds.csv.
"""

from __future__ import annotations

import csv
import json
import os
import random
import sys
from pathlib import Path

from ansible_collections.warren.load.plugins.plugin_utils.compare import sizes
from ansible_collections.warren.load.plugins.plugin_utils.compare.changes import (
    FASTER,
    SLOWER,
    UNKNOWN,
    compute_changes,
)
from ansible_collections.warren.load.plugins.plugin_utils.compare.compared_measures import CATALOG
from ansible_collections.warren.load.plugins.plugin_utils.compare.gate import conclude
from ansible_collections.warren.load.plugins.plugin_utils.compare.thresholds import Threshold
from ansible_collections.warren.load.plugins.plugin_utils.measure.measures import Measure
from ansible_collections.warren.load.plugins.plugin_utils.series import large_rounds as large
from ansible_collections.warren.load.plugins.plugin_utils.series.record import MAX_ROUNDS

TRIALS, ROUNDS, LARGE_TRIALS = 1000, 12, 2000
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
    return next((measure for measure in CATALOG if measure.id == name), own)


def recorded_rounds(file="aa-rounds.csv"):
    """Return the rounds of each comparison, or of each large size, as {measure: new / base}."""
    found = {}
    with Path(__file__).with_name(file).open(encoding="utf-8", newline="") as stream:
        for row in csv.DictReader(stream):
            rounds = found.setdefault(row.pop("comparison"), [])
            rounds.append({measure_of(name): float(ratio) for name, ratio in row.items() if ratio})
    return found


def print_rounds(paths, large):
    rows = []
    for path in map(Path, paths):
        summary = json.loads(path.read_bytes())
        for part in summary["sizes"] if large else [summary | {"id": path.stem}]:
            changes = [change for change in part["changes"] if not measure_of(change["id"]).signed]
            count = len(changes[0]["base"])
            for at in range(count):
                whole = (change for change in changes if len(change["base"]) == count)
                ratios = {change["id"]: f"{change['new'][at] / (change['base'][at] or 1e-9):.4g}" for change in whole}
                rows.append({"comparison": part["id"], **ratios})
    table = csv.DictWriter(sys.stdout, list({name: None for row in rows for name in row}), lineterminator="\n")
    table.writeheader()
    table.writerows(rows)


def resampled(rounds, chance, slower="", factor=1.0):
    base, new = {}, {}
    for count in (ROUNDS, MAX_ROUNDS - ROUNDS):
        more_base, more_new = swapped(chance.choices(rounds, k=count), chance)
        for key, values in more_new.items():
            base[key] = [*base.get(key, ()), *more_base[key]]
            new[key] = [*new.get(key, ()), *(value * (factor if key.id == slower else 1) for value in values)]
        changes = compute_changes(base, new, Threshold(), new)
        if conclude(changes)[0] != UNKNOWN:
            break
    return changes


def swapped(rounds, chance):
    """Return the values of the base and of the new side, after swapping each round's sides at random."""
    drawn = [(ratios, chance.choice((-1, 1))) for ratios in rounds]
    # An outlier makes a side slower, so the side with the lower value gets 1.
    return [
        {key: [max(1.0, ratios[key] ** (side * sign)) for ratios, sign in drawn if key in ratios] for key in rounds[0]}
        for side in (-1, 1)
    ]


def split(runs, chance, raised=""):
    drawn = chance.sample(runs, len(runs) // 2 * 2)
    base = {key: [run[key] for run in drawn[::2] if key in run] for key in runs[0]}
    new = {key: [run[key] * (1.1 if key.id == raised else 1) for run in drawn[1::2] if key in run] for key in runs[0]}
    return compute_changes(base, new, Threshold())


def share_slower(comparisons, name):
    return (
        sum(change.verdict == SLOWER for found in comparisons for change in found if change.measure.id == name) / TRIALS
    )


def side_by_side(chance):
    pools, missed = recorded_rounds(), False
    print(f"side by side, {sum(map(len, pools.values()))} rounds of {len(pools)} comparisons:")
    red = {}
    for name, rounds in pools.items():
        red[name] = sum(not conclude(resampled(rounds, chance))[1] for _trial in range(TRIALS)) / TRIALS
        print(f"  {name}: {red[name]:.1%} red")
    print(f"  unchanged: {sum(red.values()) / len(red):.1%} red (at most 2 %)")
    for name, machine, factor in (*((rpc, "idle", 1.15) for rpc in RPCS), (RPCS[0], "busy", 1.1)):
        own = [rounds for key, rounds in pools.items() if key.startswith(machine)]
        found = share_slower((resampled(chance.choice(own), chance, name, factor) for _trial in range(TRIALS)), name)
        print(f"  {name} {factor - 1:+.0%}, {machine}: slower in {found:.1%} (goal 90 %)")
        missed |= found < 0.9
    return missed or sum(red.values()) / len(red) > 0.02


def large_rounds(chance):
    pools, red, faster = recorded_rounds("aa-large-rounds.csv"), set(), set()
    print("large rounds:")
    for name, rounds in pools.items():
        own = set()
        for trial in range(LARGE_TRIALS):
            sides = swapped(chance.sample(rounds, large.CLOSE_CALL_ROUNDS), chance)
            for count in (large.ROUNDS, large.CLOSE_CALL_ROUNDS):
                base, new = ({key: values[:count] for key, values in side.items()} for side in sides)
                changes = compute_changes(base, new, Threshold(), new, sizes.tolerance_factor)
                if not sizes.is_close_call(changes):
                    break
            if sizes.main_loss(changes) or any(map(sizes.is_masked, changes)) or sizes.likely_losses(changes):
                own.add(trial)
            faster |= {trial} if sizes.improvements(changes) else set()
        print(f"  {name}, {len(rounds)} rounds: {len(own) / LARGE_TRIALS:.2%} red")
        red |= own
    print(f"  unchanged: {len(red) / LARGE_TRIALS:.2%} red (at most 1 %)")
    print(f"  unchanged: {len(faster) / LARGE_TRIALS:.2%} faster (at most 1 %)")
    return max(len(red), len(faster)) / LARGE_TRIALS > 0.01


def one_after_the_other(chance):
    runs = recorded(os.environ.get("AA_RUNS") or Path(__file__).with_name("aa-runs.csv"))
    same = [split(runs, chance) for _trial in range(TRIALS)]
    alarms = sum(any(change.verdict in (SLOWER, FASTER) for change in found) for found in same) / TRIALS
    print(f"one after the other, {len(runs) // 2} runs a side:")
    red = sum(not conclude(changes)[1] for changes in same) / TRIALS
    print(f"  unchanged: a false change in {alarms:.1%}, red in {red:.1%}")
    missed = alarms > 0.05
    for name, floor in FLOORS.items():
        found = share_slower((split(runs, chance, name) for _trial in range(TRIALS)), name)
        print(f"  {name} +10 %: slower in {found:.1%} (goal 90 %, fails below {floor:.0%})")
        missed |= found < floor
    return missed


def main():
    if sys.argv[1:]:
        print_rounds([argument for argument in sys.argv[1:] if argument != "--large"], "--large" in sys.argv)
        return 0
    chance = random.Random(1)
    return int(side_by_side(chance) | one_after_the_other(chance) | large_rounds(chance))


if __name__ == "__main__":
    sys.exit(main())
