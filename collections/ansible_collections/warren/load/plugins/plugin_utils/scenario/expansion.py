# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turn a scenario into the flat list of steps that a run executes. PRIVATE to the collection."""

from __future__ import annotations

import itertools
import typing as t
from collections import Counter, defaultdict
from collections.abc import Callable, Iterator, Mapping

from ansible_collections.warren.load.plugins.module_utils.units import duration_seconds

from . import capacity
from .estimates import replaced
from .files import MOST_STEPS, ROUNDS, Entry, Scenario, ScenarioError, built_in, suggest
from .phases import PHASES, phase_of
from .rollouts import METHODS, Replicas, RolloutError, conflict

TIMEOUT = 600.0  # seconds for a step with the user's tasks
FAULT_PHASES = ("probe", "faults", "recovery")  # they signal each other, and time the fault from the first create

Settings = Mapping[str, t.Any]
Derive = Callable[[Mapping[str, t.Any]], Settings]
"""The keys of lookup `cluster`, with some settings replaced."""


class Step(t.TypedDict):
    """One execution of a step."""

    key: str  # the id, and from the second round on id-2, id-3, ...
    id: str
    phase: str
    title: str
    round: int
    rounds: int
    tasks: str  # the task file, if no module is called
    vars: dict[str, t.Any]  # `with` of a step with the user's tasks
    timeout: float
    settings: dict[str, t.Any]  # the keys of lookup `cluster` that differ for this step
    first: int  # the number of the first service that it creates or waits for
    beside: str  # the key of the step that it runs beside
    host: str  # the companion host that runs it then
    companions: list[str]  # the keys of the steps that run beside it
    touches: list[str]  # files in the run's folder on the generator that say that it has ended
    after_failure: bool
    probes: bool  # it may create probe services
    merged: bool  # it is part of measurements.PHASE
    separate: bool  # it is in measurements.steps


def expand(scenario: Scenario, settings: Settings, derive: Derive | None = None) -> list[Step]:
    """The steps in order, each followed by those that run beside it. Raises ScenarioError.

    Without ``derive``, `with` is ignored.
    """
    _check_beside(scenario)
    order: list[tuple[Entry, Entry | None]] = []
    companions = [one for one in scenario.each_step() if one.beside]
    for entry in _unrolled(scenario, scenario.steps, int(settings.get(ROUNDS) or 1)):
        order += [(entry, None), *((one, entry) for one in companions if one.beside == entry.id)]
        if len(order) > MOST_STEPS:
            raise scenario.error(
                entry.source, None, f"the scenario expands to more than {MOST_STEPS} steps: repeat less often."
            )
    rounds, seen = Counter(entry.id for entry, _anchor in order), Counter[str]()
    steps: dict[str, Step] = {}
    services = _Services(scenario, settings, derive)
    for entry, anchor in order:
        seen[entry.id] += 1
        step = _step(scenario, entry, seen[entry.id], rounds[entry.id])
        if anchor:
            _attach(step, steps[_key(anchor.id, seen[anchor.id])])
        services.account(entry, step)
        if anchor and (reason := conflict(anchor.phase, entry.phase, {**settings, **step["settings"]})):
            raise scenario.error(entry.source, "beside", reason)
        steps[step["key"]] = step
    _link(list(steps.values()))
    for step in _probing(list(steps.values())):
        step["probes"] = True
    return list(steps.values())


def built_in_steps(name: str, settings: Settings | None = None) -> list[Step]:
    """The steps of a built-in scenario, for callers that name only the scenario."""
    return expand(built_in(name), {"services": 1, "replicas": 1, **(settings or {})})


def _unrolled(scenario: Scenario, entries: list[Entry], rounds: int) -> Iterator[Entry]:
    for entry in (one for one in entries if not all(step.beside for step in scenario.each_step([one]))):
        repeat = entry.source.get("repeat", 1)
        for _round in range(min(rounds if repeat == ROUNDS else repeat, MOST_STEPS + 1)):
            yield from _unrolled(scenario, entry.steps, rounds) if entry.steps else [entry]


def _key(step_id: str, number: int) -> str:
    return step_id if number == 1 else f"{step_id}-{number}"


def _step(scenario: Scenario, entry: Entry, number: int, rounds: int) -> Step:
    phase = phase_of({"phase": entry.phase})
    timeout = duration_seconds(str(entry.source.get("timeout", TIMEOUT)))
    if not 1 <= timeout <= 7 * 86400:
        raise scenario.error(
            entry.source, "timeout", "give a timeout from 1 second to 7 days, such as 90, 15m or 1h30m."
        )
    if phase.beside == "must" and rounds > 1:
        raise scenario.error(entry.source, None, f"phase {entry.phase} can run only once: take it out of the repeat.")
    return Step(
        key=_key(entry.id, number),
        id=entry.id,
        phase=entry.phase,
        title=phase.title if entry.id == entry.phase or not phase.reported else f"{phase.title} ({entry.id})",
        round=number,
        rounds=rounds,
        tasks=entry.tasks or phase.tasks,
        vars=dict(entry.given) if entry.tasks else {},
        timeout=timeout,
        settings={},
        first=1,
        beside="",
        host="",
        companions=[],
        touches=[],
        after_failure=phase.after_failure,
        probes=False,
        merged=phase.merge is not None,
        separate=False,
    )


def _attach(step: Step, anchor: Step) -> None:
    phase = phase_of(step)
    step["beside"], step["host"] = anchor["key"], phase.host or f"step-{step['id']}"
    anchor["companions"].append(step["key"])
    if phase.watches:
        anchor["touches"].append(phase.watches)


def _link(steps: list[Step]) -> None:
    """Fill in what depends on the other steps."""
    ids: dict[str, set[str]] = defaultdict(set)  # the steps that fill each key of the measurements
    for step in steps:
        for name in (step["phase"], *phase_of(step).yields):
            ids[name].add(step["id"])
    for step in steps:
        phase = phase_of(step)
        shared = any(ids[name] != {step["phase"]} for name in (step["phase"], *phase.yields))
        own_numbers = shared or (step["rounds"] > 1 and not step["merged"])
        step["separate"] = phase.reported and (own_numbers or step["phase"] not in PHASES)
        if phase.until:
            other, file = phase.until
            next(one for one in steps if one["phase"] == other)["touches"].append(f"{step['id']}/{file}")


def _probing(steps: list[Step]) -> list[Step]:
    """The steps that create probe services: those that time calls after a create, or else the last await.

    None in a scenario that creates nothing, which stays read-only, or that has a fault, which they would measure.
    """
    if any(step["phase"] in FAULT_PHASES for step in steps):
        return []
    loaded = list(itertools.dropwhile(lambda step: step["phase"] != "create", steps))
    timing: dict[str, Step] = {}  # one of the steps that run together, or their probes would have the same names
    for step in (one for one in loaded if one["phase"] in ("latency", "throughput")):
        timing.setdefault(step["beside"] or step["key"], step)
    return list(timing.values()) or [step for step in loaded if step["phase"] == "await"][-1:]


def _check_beside(scenario: Scenario) -> None:
    entries = list(scenario.each_step())
    anchors = [one.id for one in entries if not one.beside and not phase_of({"phase": one.phase}).after_failure]
    first_create = next((one.id for one in entries if one.phase == "create"), "create")
    together = sorted(one.phase for one in entries if one.phase in FAULT_PHASES) == sorted(FAULT_PHASES)
    for entry in entries:
        may, item = phase_of({"phase": entry.phase}).beside, entry.source
        if entry.beside and may == "never":
            raise scenario.error(
                item, "beside", f"phase {entry.phase} cannot run beside another step: remove `beside`."
            )
        if entry.beside and entry.beside not in anchors:
            remedy = suggest(entry.beside, anchors) if anchors else "remove `beside`."
            raise scenario.error(item, "beside", f"there is no step {entry.beside!r} to run beside: {remedy}")
        if entry.beside and "repeat" in item:
            raise scenario.error(
                item, "repeat", f"this step runs whenever {entry.beside} runs: put `repeat` on that step instead."
            )
        if entry.phase in FAULT_PHASES and not (together and entry.beside == first_create):
            raise scenario.error(
                item,
                None,
                f"a fault needs one step each of {', '.join(FAULT_PHASES)}, all with `beside: {first_create}`.",
            )


class _Services:
    """Follows the run's services through the steps, and derives each step's settings."""

    def __init__(self, scenario: Scenario, settings: Settings, derive: Derive | None) -> None:
        self._scenario, self._settings, self._derive = scenario, settings, derive
        self._next = 1
        self._live: list[tuple[int, Settings]] = []  # creates since the last delete: first number and settings
        self._awaited = 0  # how many of them
        self._replicas = Replicas()
        self._rolled_out = ""  # the phase that changed the live services since they were created
        self._cache: dict[str, Settings] = {}

    def account(self, entry: Entry, step: Step) -> None:
        if phase_of(step).needs_services and not self._live:
            raise self._scenario.error(
                entry.source, None, f"`{entry.phase}` needs services: add a `create` step before it."
            )
        covered = self._live
        if entry.phase == "await":
            step["merged"] = self._awaited < len(self._live)  # containers that were counted must not count again
            covered = self._live[self._awaited :] or self._live
            step["first"], self._awaited = covered[0][0], len(self._live)
        own = self._settings if entry.tasks else self._own(entry, covered if phase_of(step).needs_services else [])
        step["settings"] = {name: value for name, value in own.items() if value != self._settings.get(name)}
        if entry.phase == "create":
            step["first"] = self._next
            self._live.append((self._next, own))
            self._next += own["services"]
            self._replicas.create(own)
        elif entry.phase == "hold" and own.get("churn"):
            if self._rolled_out:
                problem = (
                    f"churn would undo the earlier `{self._rolled_out}` step: put the `hold` step first, or set "
                    "`churn: 0`."
                )
                raise self._scenario.error(entry.source, None, problem)
            interval = own["churn_interval"]
            self._next += replaced(own["services"], own["churn"], own["hold"] + 2 * interval, interval)
        elif entry.phase == "settle":
            self._live, self._awaited, self._replicas = [], 0, Replicas()
            self._rolled_out = ""
        elif entry.phase == "capacity":
            step["settings"] |= self._search(entry, step, own)
        elif entry.phase in METHODS:
            step["settings"] |= self._roll_out(entry, own)
            self._rolled_out = "" if step["settings"].get("scale_to") == "initial" else entry.phase

    def _search(self, entry: Entry, step: Step, own: Settings) -> dict[str, t.Any]:
        others = [one for one in self._scenario.each_step() if one is not entry and not one.tasks]
        if others or step["rounds"] > 1:
            problem = "phase capacity makes its own load: run it once, with no other phase in the scenario."
            raise self._scenario.error(entry.source, None, problem)
        try:
            return capacity.step_settings(own if self._derive else capacity.DEFAULTS)
        except ValueError as error:
            raise ScenarioError(str(error)) from None

    def _roll_out(self, entry: Entry, own: Settings) -> dict[str, t.Any]:
        if self._awaited < len(self._live):
            raise self._scenario.error(
                entry.source, None, f"`{entry.phase}` needs running containers: add an `await` step before it."
            )
        try:
            return self._replicas.roll_out(entry.phase, own)
        except RolloutError as error:
            if error.setting in entry.given:
                raise self._scenario.error(entry.given, error.setting, str(error)) from None
            prefix = "warren_load_" if error.setting else ""
            raise self._scenario.error(entry.source, None, f"{prefix}{error}") from None

    def _own(self, entry: Entry, covered: list[tuple[int, Settings]]) -> Settings:
        """The settings of a step that works on the services of these creates."""
        if self._derive is None:
            return self._settings
        if "replicas" in entry.given and self._settings["kinds"]:
            raise self._scenario.error(entry.given, "replicas", "services_file sets the replicas: remove this line.")
        changes = dict(entry.given)
        if covered and [own for _first, own in covered] != [self._settings]:
            changes |= {"services": sum(own["services"] for _first, own in covered)}
            changes |= {} if self._settings["kinds"] else {"replicas": covered[-1][1]["replicas"]}
        if entry.phase == "create" and self._settings["fault"] and self._next > 1:
            changes["fault_target"] = ""  # only the first create is paced to surround the fault
        if not changes:
            return self._settings
        if repr(changes) not in self._cache:
            self._cache[repr(changes)] = self._derive(changes)
        own = self._cache[repr(changes)]
        for error in (one for one in own["errors"] if one not in self._settings["errors"]):
            for name in (one for one in entry.given if f"warren_load_{one}" in error):
                raise self._scenario.error(entry.given, name, error.replace("warren_load_", ""))
        counted = {"containers": sum(one["containers"] for _first, one in covered)} if covered else {}
        return {**own, **counted, "errors": self._settings["errors"]}
