# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `hold`: keep the load running, optionally replacing some of its services."""

from __future__ import annotations

from collections.abc import Iterator

from ...module_utils.api.known_defects import RECORDS
from ...module_utils.records.measurement import read
from ...module_utils.records.measurements.services import HoldResult
from ...module_utils.text.units import pluralize
from ..measure.entries import Entry, fact, main_fact, percentiles
from ..measure.measures import Measure
from ..results.model import Results
from ..settings.load_plan import count_replacements
from ..settings.model import Settings
from . import timing
from .base import NOTE, Arguments, Lines, Phase, PlanRemark, Span
from .planned_load import Demand, PlannedLoad, StepError
from .step import Step, StepOptions

MIN_STEADY_SECONDS = 300.0  # the load must be steady for at least this many seconds for memory growth to be judged


def too_short_note(remedy: str, *, expected: bool = False) -> tuple[str, str]:
    """Return a note for the run's plan, saying that the run is too short to assess memory growth.

    Set ``expected`` if the user expects that assessment. The note is then a warning.
    """
    text = f"Memory growth is not judged: it needs {MIN_STEADY_SECONDS:.0f} s of steady load. {remedy}"
    return NOTE, text if expected else PlanRemark(text)


def _section(document: Results) -> Iterator[Entry]:
    """Yield the report's Soak section: how long the load was held, the services replaced, and resource growth."""
    measurements = document["measurements"]
    hold, resources = measurements.hold, measurements.resources
    if not hold:
        return
    yield "Soak"
    yield main_fact("Held", f"{read(hold.duration)}s, checked {hold.looks} times")
    if lowest_percent := read(hold.running_least):
        yield fact("Fewest Containers Running", f"{lowest_percent}% of {hold.containers}")
    if churn := hold.churn:
        text = f"{churn.deleted} deleted, {churn.created} created in {churn.cycles} cycles"
        yield main_fact("Services Replaced", text + (f", {churn.failed} failed" if churn.failed else ""))
        yield fact("Records Left Behind", f"{churn.records_left}; the run purged {churn.records_purged}")
        yield from percentiles("Create Time", churn.create_time, "p50 p95 max")
        yield from percentiles("Create to Running", churn.to_running, "p50 p95 max")
    for name, rate, unit in (
        ("Memory", resources.memory_growth, "MB/min"),
        ("Goroutines", resources.goroutines_growth, "/min"),
        ("Open Files", resources.open_files_growth, "/min"),
    ):
        text = f"{read(rate)} {unit} ({read(rate.low)} to {read(rate.high)})" if read(rate) else "not known"
        yield fact(f"{name} Grew By", text)


class Hold(Phase[HoldResult]):
    name = module = "hold"
    title = "Hold the load"
    result = HoldResult
    settings = ("hold", "churn", "churn_interval", "churn_purge")
    judge_as = "soak"
    resume = "never"
    needs_services = True
    sections = {"hold": _section}
    comparable = (
        Measure("churn-p95", "Churn to running p95", "s", tail=True, paths=("hold.churn.to_running.p95",), row=150),
    )
    begins = (name, "started")

    def arguments(self, options: StepOptions) -> Arguments:
        return {
            "seconds": options["hold"],
            "replicas": options["replicas"],
            "kinds": options["kinds"],
            "image": options["images"][0],
            "churn": options["churn"],
            "churn_interval": options["churn_interval"],
            "purge": options["churn_purge"],
            "hollow_workers": options["hollow_pid_file"],
        }

    def deadline(self, options: StepOptions) -> float:
        # The extra 180 s allow for deleting the last replaced services, and for three ticks of Warren's reconciler.
        return options["hold"] + 180

    def apply(self, load: PlannedLoad, step: Step, settings: Settings) -> None:
        if not settings.get("churn"):
            return
        if load.changed_by:
            raise StepError(
                f"churn would undo the earlier `{load.changed_by}` step: put the `hold` step first, or set `churn: 0`."
            )
        interval = settings["churn_interval"]
        load.next_number += count_replacements(
            settings["services"], settings["churn"], settings["hold"] + 2 * interval, interval
        )

    def interference(self, measured: Phase, settings: Settings) -> str:
        if settings.get("churn"):
            return f"{self.name} changes the services that {measured.name} measures: remove `beside`."
        return ""

    def fault_conflict(self, settings: Settings) -> str:
        if settings.get("churn"):
            return "churn would change the services whose recovery a fault measures: add `with: {churn: 0}`."
        return ""

    def add_demand(self, demand: Demand, options: StepOptions) -> None:
        demand.hold += options["hold"]
        demand.replaced += _replacement_count(options)
        demand.profile_interval = max(demand.profile_interval, options["hold_profile_interval"])
        if not options["churn_purge"]:
            demand.created += options["replicas"] * _replacement_count(options)

    def estimate(self, options: StepOptions) -> Span:
        return options["hold"], options["hold"] + (timing.FINISH_SECONDS if options["churn"] else 0.0)

    def describe(self, options: StepOptions) -> Lines:
        text = f"the load for {timing.time_text(options['hold'])}"
        if options["churn"]:
            per_cycle = max(1, round(options["churn"] * options["services"] / 100))
            total, interval = _replacement_count(options), timing.time_text(options["churn_interval"])
            text += f", replacing {pluralize(per_cycle, 'service')} every {interval}, {total} in all"
        yield "Holds", text
        if options["hold"] < MIN_STEADY_SECONDS:
            yield too_short_note("Hold the load for longer (warren_load_hold).", expected=True)
        if options["churn"] and not options["churn_purge"] and RECORDS.id not in options["fixed"]:
            yield (
                NOTE,
                f"Each replaced service adds {pluralize(options['replicas'], 'record')} to the load "
                f"(warren_load_churn_purge is false). {RECORDS.assumption}",
            )

    def services_created(self, measurements: HoldResult) -> int:
        return measurements.churn.created or 0

    def profile_arguments(self, measurements: HoldResult) -> Arguments:
        return {
            "held_from": measurements.started,
            "held_to": measurements.ended,
            "held_replaced": self.services_created(measurements),
        }


def _replacement_count(options: StepOptions) -> int:
    return count_replacements(options["services"], options["churn"], options["hold"], options["churn_interval"])
