# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""How often ab.yml is right: 1000 random splits of recorded runs of one Warren into a base and a new side.

Any slower or faster is a false alarm, and may occur in at most 5 % of the splits. With one measurement of the new side
raised by 10 %, the comparison must fail on that measurement in at least 90 %.

`nox -s benchmark -- bench_ab` uses the runs in aa-runs.csv. To use your own, run ab.yml with one program on both sides,
and give its runs.csv in AA_RUNS. Exit code 1 if a figure is missed.
"""

from __future__ import annotations

import csv
import os
import random
import statistics
import sys
from pathlib import Path

from ansible_collections.warren.load.plugins.plugin_utils.comparing.changes import (
    FASTER,
    NO_CHANGE,
    SLOWER,
    compute_changes,
)
from ansible_collections.warren.load.plugins.plugin_utils.comparing.gate import THRESHOLD, conclude, is_failing
from ansible_collections.warren.load.plugins.plugin_utils.comparing.measures import CATALOG

SPLITS, RISE = 1000, 1.1
RAISED = ("api-latency-p50", "cpu-per-call", "allocated-per-call")


def recorded(path):
    with open(path, encoding="utf-8", newline="") as stream:
        rows = list(csv.DictReader(stream))
    columns = {measure: f"{measure.id} ({measure.unit})" for measure in CATALOG}
    return [{measure: float(row[name]) for measure, name in columns.items() if row.get(name)} for row in rows]


def compared(runs, chance, raised=""):
    drawn = chance.sample(runs, len(runs) // 2 * 2)
    base, new = (
        {measure: [run[measure] for run in side if measure in run] for measure in runs[0]}
        for side in (drawn[::2], drawn[1::2])
    )
    new = {
        measure: [one * RISE for one in values] if measure.id == raised else values for measure, values in new.items()
    }
    return compute_changes(base, new, THRESHOLD)


def main():
    runs = recorded(os.environ.get("AA_RUNS") or Path(__file__).with_name("aa-runs.csv"))
    chance = random.Random(1)
    print(f"{len(runs) // 2} runs a side. Spread between runs:")
    for measure in runs[0]:
        values = [run[measure] for run in runs if measure in run]
        print(f"  {measure.label}: {statistics.stdev(values) / statistics.fmean(values):.1%}")
    same = [compared(runs, chance) for _split in range(SPLITS)]
    alarms = sum(any(one.verdict in (SLOWER, FASTER) for one in found) for found in same) / SPLITS
    verdicts = [conclude(found, THRESHOLD) for found in same]
    print(f"any false alarm: {alarms:.1%}")
    print(f"no change: {sum(verdict == NO_CHANGE for verdict, _green, _text in verdicts) / SPLITS:.1%}")
    print(f"exit code 2: {sum(not green for _verdict, green, _text in verdicts) / SPLITS:.1%}")
    missed = alarms > 0.05
    for name in RAISED:
        splits = [compared(runs, chance, name) for _split in range(SPLITS)]
        found = sum(is_failing(one, THRESHOLD) for split in splits for one in split if one.measure.id == name) / SPLITS
        red = sum(not conclude(split, THRESHOLD)[1] for split in splits) / SPLITS
        print(f"{name} +10 %: slower in {found:.1%} (goal 90 %), exit code 2 in {red:.1%}")
        missed |= found < 0.9
    return int(missed)


if __name__ == "__main__":
    sys.exit(main())
