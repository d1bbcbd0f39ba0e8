# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Phase `create`: add services."""

from __future__ import annotations

import collections
from collections.abc import Iterator

from ...module_utils.generator.workload import GLOBAL
from ...module_utils.records.events import Created, CreateOutcome, CreateSent, LoadBegins
from ...module_utils.records.measurement import read
from ...module_utils.records.measurements.services import CreateResult
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.records.record import ABSENT
from ...module_utils.records.shapes import load
from ...module_utils.text.units import number, pluralize
from ..measure.calls.final_checks import describe_reply_limit
from ..measure.containers import probe_figures
from ..measure.entries import Entry, fact, main_fact
from ..measure.measures import Measure
from ..results.model import Results
from ..settings.model import ServiceKind, Settings
from . import timing
from .base import NOTE, Arguments, Lines, Phase, Span
from .folding import FoldInput, InterruptedStep
from .planned_load import Demand, PlannedLoad
from .step import Step, StepOptions

# If an await step comes next, the create step keeps polling the containers for up to this many seconds.
# Most containers are running within this time after the last service is created.
LINGER = 20.0
RATE_CAP = "cap on creates per second"
MAX_KINDS_SHOWN = 5  # the maximum number of service kinds that the run's plan lists


def _failing_section(document: Results) -> Iterator[Entry]:
    """Yield the report's section on the services that are expected to fail."""
    failing = document["measurements"].failing
    if failing.services is None:
        return
    yield "Failing Services"
    yield fact("Watched", f"{pluralize(failing.services, 'service')} for {read(failing.seconds)}s")
    if replacements := read(failing.replacements):
        yield main_fact("Replacements", f"{replacements}/min")
    age, rate = read(failing.leak_age), read(failing.leak_rate)
    text = f"{rate}/min; {failing.leaked} of {failing.records} records ended over {age}s ago"
    yield main_fact("Leaked Records", text if rate else f"not known: no container ended over {age}s ago")
    if limit := describe_reply_limit(failing):
        yield fact("Reply Size Limit", limit)


def _describe_kind(kind: ServiceKind) -> str:
    size = "on each node" if kind.get("mode") == GLOBAL else f"x {kind['replicas']}"
    return f"{kind['services']}{' failing' if kind.get('failing') else ''} of {kind['image']} {size}"


class Create(Phase[CreateResult]):
    name = module = "create"
    title = "Create the services"
    result = CreateResult
    settings = ("services", "replicas", "create_concurrency", "create_rate", "create_deadline")
    creates_services = changes_load = merged = True
    comparable = (
        Measure("create-p50", "Create p50", "ms", rpc="CreateService", paths=("create.service_time.p50",), row=60),
    )
    sections = {"failing": _failing_section}
    begins = (name, "first_sent")
    on_timeline = ("first_sent", "last_acknowledged")

    def arguments(self, options: StepOptions) -> Arguments:
        return {
            "services": options["services"],
            "replicas": options["replicas"],
            "kinds": options["kinds"],
            "image": options["images"][0],
            "concurrency": options["create_concurrency"],
            "rate": options["create_rate"],
            "first": options["step"]["first"],
            "linger": LINGER if options["followed_by"] == "await" else None,
        }

    def deadline(self, options: StepOptions) -> float:
        return options["create_deadline"]

    def apply(self, load: PlannedLoad, step: Step, settings: Settings) -> None:
        step["first"] = load.next_number
        load.add(settings)

    def interference(self, measured: Phase, settings: Settings) -> str:
        return f"{self.name} changes the services that {measured.name} measures: remove `beside`."

    def add_demand(self, demand: Demand, options: StepOptions) -> None:
        demand.add(options["services"], options["containers"])
        demand.per_node += options["per_node"]

    def estimate(self, options: StepOptions) -> Span:
        return timing.estimate_creation(options)

    def samples(self, options: StepOptions) -> int:
        return options["services"]

    def describe(self, options: StepOptions) -> Lines:
        at_a_time, rate = options["create_concurrency"], options["create_rate"]
        order = "one after another" if at_a_time == 1 else f"{at_a_time} at a time"
        if rate:
            order = f"planned at {number(rate)}/s, {order if at_a_time == 1 else 'at most ' + order}"
        size, details = f"{options['services']} services x {options['replicas']}", ""
        if kinds := [_describe_kind(kind) for kind in options["kinds_shown"]]:
            overflow_text = f" and {len(kinds) - MAX_KINDS_SHOWN} more kinds" if len(kinds) > MAX_KINDS_SHOWN else ""
            counts = {"global": options["per_node"], "failing": options["failing"]}
            remarks = [f"{count} {name}" for name, count in counts.items() if count]
            size = pluralize(options["services"], "service") + (f" ({', '.join(remarks)})" if remarks else "")
            details = f": {', '.join(kinds[:MAX_KINDS_SHOWN])}{overflow_text}"
        # The kinds come last, because the short plan cuts a long line.
        yield "Creates", f"{size} = {options['containers']} containers, {order}{details}"
        if 0 < rate <= 1 and not options["fault"]:
            yield (
                NOTE,
                f"Services are created at {number(rate)}/s (warren_load_create_rate), which does not exceed the target "
                "of the Service creation objective: set a higher rate to have that objective judged.",
            )

    def conditions(self, measurements: CreateResult) -> dict[str, str | None]:
        rate = measurements.rate_planned
        return {RATE_CAP: "none" if rate is None else f"{rate:.10g}"}

    def services_created(self, measurements: CreateResult) -> int:
        return measurements.created or 0

    def profile_arguments(self, measurements: CreateResult) -> Arguments:
        return {"first_create": measurements.first_sent}

    def fold(self, run: FoldInput) -> Measurements:
        measured, probes = run.measurements.create, probe_figures.probe_metrics(run.of_all_steps())
        return Measurements(
            create=probe_figures.with_overall_rates(measured, probes) if measured and probes else ABSENT
        )

    def salvage(self, step: InterruptedStep) -> CreateResult:
        counts = collections.Counter[str]()
        first_sent = last_acknowledged = None
        for event in step.events:
            if isinstance(event, CreateSent):
                first_sent = min(event.t, first_sent or event.t)
            elif isinstance(event, CreateOutcome):
                counts[event.TAG] += 1
            if isinstance(event, Created):
                last_acknowledged = max(event.t, last_acknowledged or event.t)
        options = load(LoadBegins, step.begins).options
        return CreateResult(
            services=options.services,
            replicas=options.replicas,
            created=counts["created"],
            found=counts["found"],
            failed=counts["failed"],
            ambiguous=counts["ambiguous"],
            first_sent=first_sent,
            last_acknowledged=last_acknowledged,
        )
