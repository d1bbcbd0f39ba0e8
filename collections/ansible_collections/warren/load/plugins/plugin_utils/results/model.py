# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of results.json and of the records that it is made from.

docs/results.schema.json describes the same document. A key is optional if some runs or older releases lack it.
"""

from __future__ import annotations

import typing as t

from ...module_utils.api.known_defects import DefectState
from ...module_utils.judge.model import Conclusion, Judgement

Measurements = dict[str, object]
"""A tree of measurements, whose keys depend on the phases. Read it with the functions in measurement.py."""
Audit = dict[str, object]
"""A tree of checks on whether the generators and the hosts were fit to measure."""


class MeasuredValue(t.TypedDict):
    """A measured number, as stored in results.json. ``low`` and ``high`` are its 95 % confidence interval or bounds."""

    value: float | None
    unit: str
    low: t.NotRequired[float | None]
    high: t.NotRequired[float | None]
    n: t.NotRequired[int | None]
    effective: t.NotRequired[int]  # the effective sample size, which allows for correlation between the samples
    largest: t.NotRequired[float]
    max: t.NotRequired[float]  # the largest sample; set if there are too few samples for the percentile
    at_least: t.NotRequired[bool]  # the value is only a lower bound
    coverage: t.NotRequired[str]
    complete: t.NotRequired[bool]
    example: t.NotRequired[str]
    timers: t.NotRequired[float | None]  # the part of a duration spent waiting for Warren's timers
    capped: t.NotRequired[str]  # the setting that capped this rate or count
    missing: t.NotRequired[int]  # the number of calls that got no reply
    worst: t.NotRequired[float | None]  # the worst-case value, assuming that the unanswered calls were the slowest
    starved: t.NotRequired[float]  # the fraction of the value that a manager spent waiting for a CPU
    unjudged: t.NotRequired[str]  # the reason why the value is not judged against a limit


class PhaseRow(t.TypedDict):
    """The status and duration of a step, or of a fixed stage of the run such as the cleanup."""

    name: str
    status: t.Literal["ok", "failed", "skipped"]
    duration: t.NotRequired[float | None]
    error: t.NotRequired[str | None]
    family: t.NotRequired[str]  # for a failed phase, the family of the objectives that it misses
    retries: t.NotRequired[dict[str, int]]
    skipped_for: t.NotRequired[str]  # the step that gave up on the containers that this one needs


class RunCommand(t.TypedDict):
    """The command-line arguments needed to reproduce the run."""

    playbooks: list[str]
    inventory: list[str]
    settings: dict[str, object]
    options: t.NotRequired[list[str]]
    variables: t.NotRequired[dict[str, object]]
    folder: t.NotRequired[str]
    root: t.NotRequired[bool]
    state_home: t.NotRequired[str]


class RunInfo(t.TypedDict):
    """What was run, and when."""

    id: str
    started: str | None  # a timestamp in ISO 8601
    finished: str | None
    duration: float | None
    marks: list[str]  # caveats of the run: any of "simulator", "hollow" and "shared-host"
    phases: list[PhaseRow]
    cluster: t.NotRequired[str]
    scenario: t.NotRequired[str]
    scale: t.NotRequired[str]
    services: t.NotRequired[int]
    replicas: t.NotRequired[int]
    containers: t.NotRequired[int]
    per_node: t.NotRequired[int]  # the number of global services, if there are any
    image: t.NotRequired[str]
    dialect: t.NotRequired[str]
    fail_at: t.NotRequired[str]
    fixed: t.NotRequired[list[str]]  # the known defects that fail the run if it sees them
    profiling: t.NotRequired[bool]
    incomplete: t.NotRequired[str]  # the point at which the run was killed, if it was
    method: int  # the version of the measuring method
    settings: t.NotRequired[dict[str, object]]
    digests: t.NotRequired[dict[str, str]]
    explicit_defaults: t.NotRequired[list[str]]
    groups: t.NotRequired[dict[str, list[str]]]
    command: t.NotRequired[RunCommand]


class TestedProgram(t.TypedDict):
    """The Warren binary, or the simulator."""

    name: str
    sha256: str | None
    version: str | None
    simulator: bool
    path: t.NotRequired[str | None]


class RunHost(t.TypedDict, total=False):
    """A host that took part in the run."""

    name: t.Required[str]
    kind: str | None
    os: str | None
    kernel: str | None
    arch: str | None
    cpu_model: str | None
    cores: float | None
    memory: float | None
    memory_available: float | None
    disk_free: float | None
    open_files_limit: float | None
    clock_offset: MeasuredValue | None
    shared_with: list[str]


class Controller(t.TypedDict):
    """The machine that ran Ansible."""

    ansible_core: str
    python: str
    collection: str
    host: t.NotRequired[str | None]
    system: t.NotRequired[str | None]
    cpus: t.NotRequired[int | None]


class Environment(t.TypedDict):
    """What was tested, and where."""

    controller: Controller
    program: TestedProgram | None
    hosts: list[RunHost]
    generator: t.NotRequired[str | None]
    generators: t.NotRequired[list[str]]


class TimelineInterval(t.TypedDict):
    """An event on the run's timeline. Times are in seconds since the start of the timeline."""

    kind: str  # fault, outage, leader, node, phase or replicas
    what: str
    target: str | None
    start: float
    end: float | None
    uncertainty: t.NotRequired[float | None]


class Timeline(t.TypedDict):
    zero: float  # the start of the timeline, as Unix time on the generator's clock
    intervals: list[TimelineInterval]


class AnatomyRow(t.TypedDict):
    """The duration in seconds of one stage of a container's startup."""

    step: str
    low: float | None
    high: float | None
    timer: float | None  # the period of the timer that the stage waits for


class DefectRow(t.TypedDict):
    """What a run saw of a known defect, in ``measurements.defects``. It showed in ``count`` of ``of`` chances."""

    state: DefectState
    count: t.NotRequired[int]
    of: t.NotRequired[int]
    doubtful: t.NotRequired[bool]  # its symptom showed, but a crash or failed heartbeats may explain that
    note: str


class FindingRow(t.TypedDict):
    id: str
    severity: str  # problem, warning or note
    sentence: str
    because: str
    # The class Finding explains these keys.
    families: t.NotRequired[list[str]]
    explains: t.NotRequired[list[str]]
    role: t.NotRequired[str]
    objective: t.NotRequired[str]
    phase: t.NotRequired[str]
    step: t.NotRequired[str]
    defects: t.NotRequired[list[str]]
    details: t.NotRequired[list[str]]
    advice: t.NotRequired[str]
    command: t.NotRequired[str]
    offer: t.NotRequired[str]
    arguments: t.NotRequired[dict[str, str]]


class ExampleHistory(t.TypedDict):
    """What happened to one example of a missed objective. See explain/families/histories.py."""

    subject: str
    kind: t.Literal["service", "canary", "node"]
    entries: list[dict[str, t.Any]]  # in order, with ``at`` in seconds since the first create
    omitted: int  # how many entries are left out; an entry's ``gap`` says how many of them came just before it
    said: list[dict[str, t.Any]]  # the workers' errors, which have no time


class RunJudgement(Conclusion):
    objectives: list[Judgement]
    reason: str  # the summary without the verdict


class Truncation(t.TypedDict):
    """A list or mapping that was cut to keep results.json below its size limit."""

    path: str
    kept: int
    of: int


class Results(t.TypedDict):
    """The content of results.json."""

    histories: t.NotRequired[dict[str, ExampleHistory]]  # by the id of the judgement
    schema: int
    run: RunInfo
    environment: Environment
    plan: dict[str, object]
    measurements: Measurements
    audit: Audit
    cleanup: Measurements | None
    timeline: t.NotRequired[Timeline]
    anatomy: t.NotRequired[list[AnatomyRow]]
    findings: list[FindingRow]
    judgement: RunJudgement
    files: list[str]
    truncated: t.NotRequired[list[Truncation]]


class Outcome(t.TypedDict):
    """The combined results of all steps of a run, ready to be judged and reported."""

    measurements: Measurements
    audit: Audit
    phases: list[PhaseRow]
    problems: list[str]


class Terms(t.TypedDict, total=False):
    """What an objective must have been judged on."""

    partial: bool  # whether an incomplete value will do, which can fail but not pass
    needs: list[str]  # the paths of measurements without which the value would cover less than was planned
    processes: dict[str, int]  # how many `managers` and `workers` must have samples
    profiled: list[list[str]]  # groups of processes, of each of which one must have a profile
    churned: str  # the path of a `hold` step whose churn must keep its pace


class Owed(Terms):
    """An entry of ``plan.owed``."""

    id: str
    label: str
    step: t.NotRequired[str]  # the key of its step, if that is reported separately
