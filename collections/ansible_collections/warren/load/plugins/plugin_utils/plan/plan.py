# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run will do, and how long it should take."""

from __future__ import annotations

import dataclasses
import functools
import typing as t
from collections.abc import Iterator, Sequence

from ...module_utils.api.known_defects import COMMANDS, HEARTBEATS, RECORDS, Defect
from ...module_utils.api.timers import HEARTBEAT, RECONCILER_TICK, SCHEDULER_TICK, WORKER_POLL
from ...module_utils.generator.checks.canaries import MAX_AT_RISK
from ...module_utils.generator.checks.worker_memory import holder
from ...module_utils.generator.timing.methods import WRITES, parse_mix
from ...module_utils.judge.notes import samples_needed
from ...module_utils.text.units import number, pluralize
from ..phases import phase_of, timing
from ..phases.base import NOTE, PlanRemark, Span
from ..phases.step import ObjectiveRow, RunOptions, StepOptions
from ..phases.timing import span_text
from ..results.model import PlanData, SampleCount
from ..settings.follow_up import follow_up
from .schedule import Schedule
from .short_plan import PlanFact

HEAVY_NODE = 1000
"""Above this many containers on one node, a heartbeat may miss its 5 s deadline: each container costs a Raft commit."""
# Extra seconds (low and high estimate) that multiple generators need to synchronise and to deliver their samples.
COORDINATION_SECONDS = (5.0, 15.0)
SHARP_P99 = 3000


class Profiling(t.TypedDict, total=False):
    """The plan for profiling: how many managers and workers are profiled, how often, and how long a CPU profile is."""

    managers: int
    workers: int
    seconds: float
    interval: float


@dataclasses.dataclass(frozen=True)
class Plan:
    schedule: Schedule
    judge_as: str
    managers: int
    workers: int
    results_path: str
    profiling: Profiling
    given_notes: Sequence[str]
    build: str = ""
    real_workers: int = 0  # how many of the workers are real, if the others are hollow
    hybrid_nodes: int = 0  # each counts as a manager and as a worker
    containerd: str = ""

    @property
    def _run(self) -> RunOptions:
        return self.schedule.run

    def _assumes(self, defect: Defect) -> bool:
        return defect.id not in self._run["fixed"]

    @property
    def _may_overload(self) -> bool:
        """Whether heartbeats could overload the manager."""
        is_costly = self._run["heartbeats"] == "full" and self._run["costs"] != "ideal" and self._assumes(HEARTBEATS)
        return bool(self.workers) and is_costly and self.schedule.demand.records > HEAVY_NODE

    def data(self) -> PlanData:
        return {
            "services": self.schedule.demand.services,
            "replicas": self._run["replicas"],
            "containers": self.schedule.demand.containers,
            "seconds": {name: [round(end, 1) for end in span] for name, span in self.durations().items()},
            "samples": self.samples,
            "notes": [str(note) for note in self.notes],
            "warnings": self.warnings,
        }

    def durations(self) -> dict[str, Span]:
        """Return the (low, high) estimated duration in seconds of each step, and of the whole run under "total".

        A repeated step's estimate covers all its rounds. A step that runs in parallel with another step counts only for
        the time by which it outlasts the other step.
        """
        estimates: dict[str, Span] = {}
        spans: dict[str, Span] = {}
        remaining_by_lane: dict[tuple[str, str], Span] = {}
        for step in self.schedule.steps:
            options = self.schedule.options(step)
            if estimate := phase_of(step).estimate(options):
                low, high = estimate
                if options["shared"] and len(options["generators"]) > 1:
                    low, high = low + COORDINATION_SECONDS[0], high + COORDINATION_SECONDS[1]
                estimates[step["key"]] = low, high
                overlap, earlier_rounds = estimates.get(step["beside"], (0.0, 0.0)), spans.get(step["id"], (0.0, 0.0))
                # The steps of one companion run one after another, so the later ones have less of the main step left.
                lane = step["beside"], step["host"]
                overlap = remaining_by_lane.get(lane, overlap)
                remaining_by_lane[lane] = max(0.0, overlap[0] - low), max(0.0, overlap[1] - high)
                low, high = sorted((max(0.0, low - overlap[0]), max(0.0, high - overlap[1])))
                spans[step["id"]] = (earlier_rounds[0] + low, earlier_rounds[1] + high)
        if not (self._run["keep"] or self.schedule.ends_without_manager):
            spans["cleanup"] = timing.estimate_cleanup(self._run, self.schedule.demand.records)
        if self._may_overload:
            spans["timeouts"] = (0.0, timing.OVERLOAD_MARGIN)
        return spans | {"total": (sum(span[0] for span in spans.values()), sum(span[1] for span in spans.values()))}

    @functools.cached_property
    def samples(self) -> list[SampleCount]:
        """The expected and the required number of samples for each objective that limits a percentile."""
        # Skip objectives for reads that run during writes, because their sample count depends on the write latency.
        rows = (
            row for row in self._run["objectives"] if not row.get("disabled") and ".reads." not in row.get("path", "")
        )
        applying = (row for row in rows if self.judge_as in (row.get("scenarios") or [self.judge_as]))
        return [count for row in applying for count in self._sample_counts(row)]

    def _sample_counts(self, row: ObjectiveRow) -> Iterator[SampleCount]:
        """Yield the expected and required sample counts of an objective, based on the step with the fewest samples.

        If the objective is evaluated separately for each RPC, yield one entry per RPC.
        """
        statistic, path, name = str(row.get("statistic", "")), str(row.get("path", "")), row.get("id", "")
        needed = samples_needed(statistic, str(row.get("direction")))
        steps = (step for step in self.schedule.steps if path.startswith((f"{step['phase']}.", f"steps.{step['id']}.")))
        counts = [
            (count, options)
            for options in map(self.schedule.options, steps)
            if (count := phase_of(options["step"]).samples(options))
        ]
        if needed == 1 or not counts:
            return
        fewest, options = min(counts, key=lambda pair: pair[0])
        exact = bool(row.get("exact"))
        for method, share in (_rpc_shares(options, row["each"]) if row.get("each") else {"": 1.0}).items():
            count = round(share * fewest)
            yield {
                "id": f"{name}-{method.lower()}" if method else name,
                "label": f"{method} {statistic}" if method else row.get("label") or name,
                "statistic": statistic,
                "of": row.get("samples", "calls"),
                "n": count,
                "needed": needed,
                "exact": exact,
                "enough": exact or count >= needed,
            }

    @functools.cached_property
    def _step_lines(self) -> list[PlanFact]:
        """The plan's lines that describe the steps. A repeated step is described for its first round."""
        return [
            PlanFact(label, text, step["id"] if step["separate"] else "")
            for step in self.schedule.steps
            if step["round"] == 1
            for label, text in phase_of(step).describe(self.schedule.options(step))
        ]

    @property
    def warnings(self) -> list[str]:
        """The plan's warnings: those of its notes that may require action from the user."""
        return [note for note in self.notes if not isinstance(note, PlanRemark)]

    @functools.cached_property
    def notes(self) -> list[str]:
        """The warnings and remarks to show the user before the run."""
        run, containers, notes = self._run, self.schedule.demand.records, list(self.given_notes)
        per_node = self.schedule.demand.per_node
        purges = not (run["discards_cluster"] or self.schedule.ends_without_manager)
        if run["keep"]:
            notes.append(
                "The services stay because warren_load_keep is set. To remove them later, run:\n"
                + follow_up("cleanup").text()
            )
        elif containers and purges and self._assumes(RECORDS):
            notes.append(
                PlanRemark(
                    f"At the end, the run purges the records that it created (about {containers}) and counts any that "
                    f"remain. {RECORDS.assumption}"
                )
            )
        users_kinds = () if "warren_load_services_file" in run["from_parent"] else run["kinds_shown"]
        if any(kind["own"] for kind in users_kinds) and self._assumes(COMMANDS):
            notes.append(f"The containers will run the image's default command. {COMMANDS.assumption}")
        notes += dict.fromkeys(fact.text for fact in self._step_lines if fact.kind == NOTE)
        if not self.workers:
            notes.append("No worker is ready: no container will be created, and none will run.")
        elif self._may_overload and containers - per_node * (self.workers - 1) > HEAVY_NODE:
            notes.append(
                f"With {containers} containers, the run may time out: above about {HEAVY_NODE}, heartbeats may miss "
                f"their deadline. {HEARTBEATS.assumption}"
            )
        return notes + [
            f"{entry['label']} will have {entry['n']} {entry['of']} and needs {entry['needed']} for an upper bound: "
            + ("it can fail but not pass." if entry["statistic"] == "p50" else "the slowest is judged instead.")
            for entry in self.samples
            if not entry["enough"]
        ]

    def facts(self, data: PlanData) -> list[tuple[str, str]]:
        """Return the lines of the plan as (label, text), in the order in which they are shown."""
        return [(fact.label, ": ".join(filter(None, (fact.text, fact.details)))) for fact in self.lines(data)]

    def _describe_nodes(self) -> str:
        marks, hybrids = self._run["marks"], self.hybrid_nodes
        hollow = self.workers - self.real_workers if "hollow" in marks else 0
        counts = {
            "hybrid node": hybrids,
            "manager": self.managers - hybrids,
            "real worker" if hollow else "worker": max(0, self.workers - hollow - hybrids),
            "hollow worker": hollow,
        }
        texts = [pluralize(count, kind) for kind, count in counts.items() if count]
        if "simulator" in marks:
            texts[0] += " (simulator)"
        return ", ".join(texts if self.workers else [*texts, "0 workers"])

    def lines(self, data: PlanData) -> list[PlanFact]:
        run, seconds = self._run, data["seconds"]
        name = f"{run['name']}: " if run["name"] else ""
        parts = ", ".join(f"{name} {span_text(span)}" for name, span in seconds.items() if name != "total")
        timers = {
            "scheduler": SCHEDULER_TICK,
            "worker poll": WORKER_POLL,
            "heartbeat": HEARTBEAT,
            "reconciler": RECONCILER_TICK,
        }
        periods = (f"{timer} {number(period / timing.speed_up(run))} s" for timer, period in timers.items())
        needs_template = "{needed} of {available} MB for containers on {0}"
        facts = [
            PlanFact("Cluster", f"{name}{self._describe_nodes()}"),
            PlanFact("Build", "" if "simulator" in run["marks"] else self.build),
            PlanFact("Containerd", self.containerd),
            PlanFact("Steps", _format_step_order(self.schedule)),
            PlanFact("Image", "" if run["kinds_shown"] else run["image"]),
            *self._step_lines,
            PlanFact("Canaries", _describe_canaries(self.schedule)),
            PlanFact("Needs", needs_template.format(holder(run["memory"]), **run["memory"]) if run["memory"] else ""),
            PlanFact("Profiles", _describe_profiling(self.profiling)),
            PlanFact("Duration", f"about {span_text(seconds['total'])}", details=parts),
            PlanFact("Assumes", _describe_assumptions(run)),
            PlanFact("Assumed timers", ", ".join(periods)),
            *(PlanFact(entry["label"], _sample_text(entry)) for entry in data["samples"]),
            PlanFact("Results", self.results_path),
        ]
        return [fact for fact in facts if fact.text and fact.kind != NOTE]


def _rpc_shares(options: StepOptions, rpc_kind: str) -> dict[str, float]:
    """Map each RPC's name to its fraction of the step's calls.

    Only write RPCs are included if ``rpc_kind`` is "write", and only read RPCs otherwise.
    If just one RPC is included, its key is the empty string.
    """
    mix = parse_mix(options["latency_methods"])
    total = sum(mix.values())
    shares = {name: parts / total for name, parts in mix.items() if (name in WRITES) == (rpc_kind == "write")}
    return shares if len(shares) != 1 else {"": sum(shares.values())}


def _format_step_order(schedule: Schedule) -> str:
    """Format the sequence of steps as one line of the plan. Return "" if no step is reported separately."""
    names = [
        step["id"]
        + (f" x {step['rounds']}" if step["rounds"] > 1 else "")
        + (f" (beside {step['beside']})" if step["beside"] else "")
        for step in schedule.steps
        if step["round"] == 1 and (phase_of(step).injects_fault or not phase_of(step).part_of_fault)
    ]
    return ", ".join(names) if any(step["separate"] for step in schedule.steps) else ""


def _describe_canaries(schedule: Schedule) -> str:
    if not schedule.creates_read_back:
        return ""
    text = f"up to {schedule.creates_read_back} services without replicas, updated, read back and deleted"
    at_risk_text = f"; up to {MAX_AT_RISK} at a time through every manager, around each fault on one"
    return text + (at_risk_text if schedule.has_writes_at_risk else "")


def _describe_assumptions(options: RunOptions) -> str:
    """Describe the speed of real workers that the duration estimate assumes. Return "" if the run has none."""
    if not options["real_workers"]:
        return ""
    if options["earlier"]:
        runs = pluralize(len(options["earlier"]), "earlier run")
        return f"that containers start and stop as fast as in {runs} of this cluster"
    low, high = timing.estimate_container_start(options)
    pull_states = {True: "already pulled", False: "not yet pulled", None: "possibly not yet pulled"}
    pull_state = pull_states[options["image_at_hand"]]
    per_container = f"{number(low)} to {number(high)} s for each container"
    return f"that a worker takes {per_container}, with the image {pull_state}; the next plan uses the times of this run"


def _describe_profiling(profiles: Profiling) -> str:
    managers, workers = profiles.get("managers", 0), profiles.get("workers", 0)
    if not managers + workers:
        return ""
    process_counts = [pluralize(count, kind) for count, kind in ((managers, "manager"), (workers, "worker")) if count]
    interval = f", every {number(profiles['interval'])} s" if profiles["interval"] else ""
    cpu = f"; CPU, {number(profiles['seconds'])} s at a time" if managers else ""
    return f"heap and goroutines of {' and '.join(process_counts)} before{interval} and after{cpu}"


def _sample_text(entry: SampleCount) -> str:
    count_text = f"{entry['n']} {entry['of']}"
    if entry["exact"]:
        return f"{count_text}, all of them counted"
    if not entry["enough"]:
        return f"{count_text}, too few: an upper bound needs {entry['needed']}"
    if entry["statistic"] == "p99" and entry["n"] < SHARP_P99:
        return f"{count_text}, enough for an upper bound ({entry['needed']}); {SHARP_P99} give a tight bound"
    return f"{count_text}, enough (an upper bound needs {entry['needed']})"
