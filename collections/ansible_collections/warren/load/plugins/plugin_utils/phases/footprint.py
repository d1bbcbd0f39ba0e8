# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `footprint`: record the memory and other resources of Warren's processes, to find leaks between rounds."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.records.figures import Figure
from ...module_utils.records.measurement import read
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.records.record import ABSENT
from ...module_utils.records.sampling import FootprintResult
from ...module_utils.text.units import pluralize
from ..display.blocks import Fact
from ..display.columns import clean, pad
from ..measure.entries import Entry, fact
from ..measure.processes.leaks import leaks
from ..results.model import Results
from ..settings.model import Settings
from .base import Phase
from .folding import FoldInput
from .planned_load import PlannedLoad, SettingsError
from .settle import Settle
from .step import Step

MAX_PROCESSES = 8  # in the report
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
    """Yield the report's section on leaks: for each resource, the amount leaked per deleted service and in total."""
    measurements = document["measurements"]
    leaked = measurements.leaks
    if leaked.rounds is None:
        return
    yield f"Left by Each of {leaked.churned} Deleted Services, in {pluralize(leaked.rounds, 'round')}"
    services, records = read(leaked.service_records), read(leaked.container_records)
    still_running = leaked.still_running
    yield fact("Services", f"{services}" if services else "not measured")
    text = f"{records}" if records else "not measured"
    yield fact("Container Records", text + (f"; {still_running} of them are still running" if still_running else ""))
    width = max((len(clean(row.process)) for row in leaked.held), default=0)

    def padded_name(process: str) -> str:
        return pad(clean(process), width)

    resource_rows = leaked.held
    growing_first = dict.fromkeys(row.process for row in sorted(resource_rows, key=lambda row: not row.grew))
    shown_processes, hidden_processes = list(growing_first)[:MAX_PROCESSES], list(growing_first)[MAX_PROCESSES:]
    if hidden_processes:
        yield fact("Not Shown", f"{len(hidden_processes)} of {len(growing_first)} processes, see results.json")
    for row in (row for row in resource_rows if row.process in shown_processes):
        text = f"{read(row.per_service)} {row.unit}{_format_interval(row.per_service)}"
        label = f"{padded_name(row.process)}  {_HELD_NAMES[row.what]:<24}"
        change = f"{read(row.before)} → {read(row.after)}"
        yield Fact(label, f"{text}; {change}", "warning" if row.grew else "", aligned=True)
    for growth in measurements.profiles.growth:
        figure = growth.per_service
        text = f"{read(figure)} KB ({read(figure.low)} to {read(figure.high)})"
        yield Fact(padded_name(growth.process), f"heap of {clean(growth.function)}  {text}", "warning", aligned=True)
    for stack in leaked.goroutine_stacks:
        if stack.grew:
            text = (
                f"goroutines in {clean(stack.function)} {read(stack.per_service)}{_format_interval(stack.per_service)}"
            )
            yield Fact(padded_name(stack.process), text, "warning", aligned=True)


def _format_interval(per_service: Figure) -> str:
    """Format the confidence interval of the amount leaked per service. Return "" if it is unknown or has zero width."""
    low, high = read(per_service.low), read(per_service.high)
    return f" ({low} to {high})" if low and low != high else ""


class FootprintPhase(Phase[FootprintResult]):
    name = "footprint"
    title = "Measure the footprint of the processes"
    result = FootprintResult
    tasks = "phases/footprint.yml"
    judge_as = "leak-detection"
    beside = "never"
    resume = "never"
    reported = False
    yields = ("leaks",)
    sections = {"leaks": _section}

    def apply(self, load: PlannedLoad, step: Step, settings: Settings) -> None:
        if settings.get("failing"):
            raise SettingsError(
                "warren_load_services_file has a kind with `failing`, whose records would count as what deleted "
                "services leave behind: remove that kind, or run soak.yml."
            )

    def fold(self, run: FoldInput) -> Measurements:
        footprints = [result.hosts for result in self.results_in(run) if "hosts" in result]
        # A side-by-side round times its deletes, but does not count what they leak.
        settle_rounds = [result for result in Settle().results_in(run) if result.deleted is not None]
        stacks = run.seen.profiles.goroutine_stacks
        return Measurements(leaks=leaks(settle_rounds, footprints, stacks) or ABSENT)
