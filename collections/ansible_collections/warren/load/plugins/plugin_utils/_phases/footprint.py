# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `footprint`: record what Warren's processes hold, to find leaks between rounds."""

from __future__ import annotations

from collections.abc import Iterator

from ansible_collections.warren.load.plugins.module_utils.units import number
from ansible_collections.warren.load.plugins.plugin_utils._common.blocks import Fact
from ansible_collections.warren.load.plugins.plugin_utils._common.columns import clean, pad
from ansible_collections.warren.load.plugins.plugin_utils.results.entries import (
    Entry,
    fact,
    value_at,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.leaks import leaks
from ansible_collections.warren.load.plugins.plugin_utils.results.model import Measurements, Results

from .base import Phase
from .folding import Folding
from .settle import Settle

_HELD_NAMES = {
    "heap": "heap",
    "private": "private memory",
    "rss": "resident memory",
    "goroutines": "goroutines",
    "open_files": "open files",
    "database": "database",
    "raft_log": "Raft log",
    "log": "log file",
    "containers": "running containers",
    "containers_known": "containers in containerd",
}


def _section(document: Results) -> Iterator[Entry]:
    """What each deleted service left: a line for each thing, with before, after, and its interval."""
    found = document["measurements"].get("leaks")
    if not found:
        return
    rounds = f"{found['rounds']} rounds" if found["rounds"] > 1 else "1 round"
    yield f"Left by Each of {found['churned']} Deleted Services, in {rounds}"
    records, still = value_at(found, "container_records") or 0.0, found["still_running"]
    yield fact("Services", number(value_at(found, "service_records") or 0.0))
    yield fact("Container Records", number(records) + (f"; {still} of them are still running" if still else ""))
    name = max((len(clean(row["process"])) for row in found["held"]), default=0)
    for row in found["held"]:
        figure = row["per_service"]
        text = f"{number(figure['value'])} {row['unit']}"
        if figure["low"] is not None and figure["low"] != figure["high"]:
            text += f" ({number(figure['low'])} to {number(figure['high'])})"
        lead = f"{pad(clean(row['process']), name)}  {_HELD_NAMES[row['what']]:<24}"
        change = f"{number(row['before'])} → {number(row['after'])}"
        yield Fact(lead, f"{text}; {change}", "warning" if row["grew"] else "", aligned=True)
    profiles = document["measurements"].get("profiles") or {}
    for row in profiles.get("growth") or []:
        figure = row["per_service"]
        text = f"{number(figure['value'])} KB ({number(figure['low'])} to {number(figure['high'])})"
        lead = pad(clean(row["process"]), name)
        yield Fact(lead, f"heap of {clean(row['function'])}  {text}", "warning", aligned=True)
    for row in found.get("goroutine_stacks") or []:
        if row["grew"]:
            figure = row["per_service"]
            text = number(figure["value"])
            if figure["low"] is not None and figure["low"] != figure["high"]:
                text += f" ({number(figure['low'])} to {number(figure['high'])})"
            lead = pad(clean(row["process"]), name)
            yield Fact(lead, f"goroutines in {clean(row['function'])} {text}", "warning", aligned=True)


class Footprint(Phase):
    name = "footprint"
    title = "Measure the footprint of the processes"
    tasks = "footprint.yml"
    judge_as = "leak-detection"
    beside = "never"
    resume = "never"
    reported = False
    yields = ("leaks",)
    sections = {"leaks": _section}

    def fold(self, run: Folding) -> Measurements:
        footprints = [one["hosts"] for one in run.of_phase(self.name) if "hosts" in one]
        found = leaks(run.of_phase(Settle.name), footprints, run.seen.profiles.get("goroutine_stacks") or [])
        return {"leaks": found} if found else {}
