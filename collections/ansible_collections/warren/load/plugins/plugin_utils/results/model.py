# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of results.json and of the records that it is made from. docs/results.schema.json is generated from them.

A key is optional if some runs or older releases lack it, or if a user of the ``report`` module may leave it out.
"""

from __future__ import annotations

import typing as t

from ...module_utils.judge.model import Conclusion, Judgement
from ...module_utils.records.audit import RunAudit
from ...module_utils.records.figures import Figure, Megabytes
from ...module_utils.records.measurements.services import CleanupResult
from ...module_utils.records.measurements.tree import Measurements
from ...module_utils.records.shapes import Doc
from .history_entries import ExampleHistory


class PhaseRow(t.TypedDict):
    """The status and duration of a step, or of a fixed stage of the run such as the cleanup."""

    name: str
    status: t.Literal["ok", "failed", "skipped"]
    duration: t.NotRequired[float | None]
    error: t.NotRequired[str | None]
    family: t.NotRequired[t.Annotated[str, Doc("Of a failed phase: the family of the objectives that it misses.")]]
    retries: t.NotRequired[t.Annotated[dict[str, int], Doc("The number of retried calls, by error message.")]]
    skipped_for: t.NotRequired[t.Annotated[str, Doc("Of a skipped step: the step after which a miss was certain.")]]
    spoiled_by: t.NotRequired[
        t.Annotated[str, Doc("The objective of that miss, unless that step gave up on its containers.")]
    ]


class RunCommand(t.TypedDict, total=False):
    """The arguments of ansible-playbook. Absent in older results and in those of a killed run."""

    playbooks: t.Required[list[str]]
    inventory: t.Required[list[str]]
    settings: t.Required[t.Annotated[dict[str, object], Doc("The extra variables that are settings, without secrets.")]]
    options: t.Annotated[list[str], Doc("The options for logging in, such as --user.")]
    variables: t.Annotated[
        dict[str, object],
        Doc("Ansible's own extra variables, without secrets. A key @FILE stands for a file of variables."),
    ]
    folder: t.Annotated[str, Doc("The folder in which the command ran.")]
    root: t.Annotated[bool, Doc("Whether root ran it.")]
    state_home: t.Annotated[str, Doc("The XDG_STATE_HOME that root got through sudo.")]


class RunDescription(t.TypedDict, total=False):
    """What is run."""

    id: t.Required[str]
    cluster: str
    scenario: t.Annotated[
        str, Doc("The name of the scenario, such as load, api-throughput or leader-loss, or that of a user's scenario.")
    ]
    scale: str
    services: int
    replicas: int
    containers: int
    per_node: t.Annotated[
        int,
        Doc("The number of global services, each of which has one container on each node. Absent if there are none."),
    ]
    image: str
    dialect: str
    fail_at: str
    seed: int | str | None
    keep: bool
    fixed: t.Annotated[list[str], Doc("The known defects that fail the run if it sees them.")]
    profiling: t.Annotated[bool, Doc("Whether profiling was enabled. Profiling can slow down the measured processes.")]
    incomplete: t.Annotated[str, Doc("For a killed run, a phrase that says in which phase it was killed.")]
    method: t.Annotated[int, Doc("The version of the measuring method. Results without this key used method 1.")]
    settings: t.Annotated[
        dict[str, object],
        Doc(
            "The parsed value of each setting that differs from its default, by its name without the prefix. "
            "NAME@HOST is a setting from the host variables of a manager or worker. Secrets are omitted. "
            "Absent in older results."
        ),
    ]
    digests: t.Annotated[
        dict[str, str],
        Doc(
            "The SHA-256 of the services_file, scenario_file and objectives_file that the run used, as they were "
            "when it began. The digest of a scenario also covers its task files. Absent in older results."
        ),
    ]
    explicit_defaults: t.Annotated[
        list[str],
        Doc(
            "The settings that were given their default value, and so are not in settings. "
            "Absent if there are none, and in older results."
        ),
    ]
    groups: t.Annotated[
        dict[str, list[str]],
        Doc("The inventory's hosts in the groups managers, workers and hollow_workers. Absent in older results."),
    ]
    command: RunCommand


class RunInfo(RunDescription):
    """What was run, and when."""

    started: t.Annotated[str | None, Doc("ISO 8601 with offset")]
    finished: str | None
    duration: t.Annotated[float | None, Doc("seconds")]
    marks: list[str]
    phases: list[PhaseRow]


class TestedProgram(t.TypedDict, total=False):
    """The Warren binary, or the simulator."""

    name: str
    path: str | None
    sha256: t.Annotated[str | None, Doc("The SHA-256 of the program's file, as 64 hexadecimal digits.")]
    version: t.Annotated[str | None, Doc("The version that the program reports, or null if it reports none.")]
    simulator: bool
    replaced: t.Annotated[bool, Doc("Whether its file was replaced after it had started.")]
    builds: t.Annotated[list[str], Doc("The first 12 digits of each SHA-256 that a manager or a real worker ran.")]
    unchecked_nodes: t.Annotated[int, Doc("The number of managers and real workers whose program could not be read.")]


class RunHost(t.TypedDict, total=False):
    """A host that took part in the run."""

    name: t.Required[str]
    kind: str | None
    os: str | None
    kernel: str | None
    arch: str | None
    cpu_model: str | None
    cores: float | None
    memory: Megabytes
    memory_available: Megabytes
    disk_free: Megabytes
    open_files_limit: float | None
    clock_offset: Figure | None
    shared_with: list[str]
    _machine_cores: int | None
    _missing_controllers: list[str]


class TestedManager(t.TypedDict, total=False):
    """A manager before the load. It has the keys that the module cluster_info documents."""

    name: str
    raft_address: str | None


class Controller(t.TypedDict):
    """The machine that ran Ansible."""

    ansible_core: str
    python: str
    collection: t.Annotated[str, Doc("version of warren.load")]
    host: t.NotRequired[str | None]
    system: t.NotRequired[str | None]
    cpus: t.NotRequired[int | None]


class Environment(t.TypedDict, total=False):
    """The tested program and its hosts."""

    program: TestedProgram | None
    hosts: list[RunHost]
    controller: Controller
    managers: list[TestedManager]
    managers_wanted: t.Annotated[int, Doc("How many the scale or the inventory asks for. Absent unless fewer ran.")]
    hybrid_nodes: t.Annotated[int, Doc("How many of the managers also run containers. Absent if none does.")]
    containerd: t.Annotated[
        str,
        Doc(
            "Which containerd the nodes had: embedded, external (the host's), mixed, or none if they were to start "
            "their own and did not. Absent if no node was seen, for the simulator, and in older results."
        ),
    ]
    security: str
    workers_ready: int
    hollow_workers: int
    generator: str | None
    generators: t.Annotated[list[str], Doc("The hosts that shared the planned calls. Absent if there was only one.")]
    costs: str
    clock_factor: float
    reproduces: t.Annotated[str, Doc("The id of the known defect whose reproducer the run is. Absent in other runs.")]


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


class SampleCount(t.TypedDict):
    """The expected and the required number of samples for an objective that limits a percentile."""

    id: str
    label: str
    statistic: str
    of: str
    n: int
    needed: int
    exact: bool
    enough: bool


class PlanFact(t.TypedDict):
    """A line of the printed plan."""

    label: str
    text: str


class PlanData(t.TypedDict, total=False):
    """What the run was going to do."""

    services: int
    replicas: int
    containers: int
    seconds: t.Annotated[
        dict[str, list[float]], Doc("The lowest and the highest estimate for each step, and in total.")
    ]
    samples: list[SampleCount]
    notes: list[str]
    warnings: t.Annotated[list[str], Doc("Those of the notes that may need action. Absent in older results.")]
    facts: list[PlanFact]
    owed: t.Annotated[list[Owed], Doc("The verdicts without which the run is not green, listed before the load.")]


class TimelineInterval(t.TypedDict):
    """An event on the run's timeline."""

    kind: str
    what: t.Annotated[
        str, Doc("For a fault, its kind. For an outage, writes or reads. For a phase, its name. For a node, down.")
    ]
    target: t.Annotated[str | None, Doc("the manager or worker, null for the whole cluster")]
    start: t.Annotated[float, Doc("Start in seconds since the timeline's zero.")]
    end: t.Annotated[float | None, Doc("End in seconds since the timeline's zero, or null if the event had not ended.")]
    uncertainty: t.NotRequired[
        t.Annotated[
            float | None,
            Doc("The uncertainty of start and end in seconds, or null if the host's clock offset is unknown."),
        ]
    ]


class Timeline(t.TypedDict):
    """Faults, phases, outages, leaders, nodes and replicas on the generator's clock. Only in runs with faults."""

    zero: t.Annotated[float, Doc("when the run began, in Unix seconds")]
    intervals: list[TimelineInterval]


class AnatomyRow(t.TypedDict):
    """The duration in seconds of one stage of a container's startup."""

    step: str
    low: t.Annotated[float | None, Doc("The lower bound of the mean in seconds, or null if unknown.")]
    high: t.Annotated[
        float | None, Doc("The upper bound of the mean in seconds. It equals low if the stage was measured directly.")
    ]
    timer: t.Annotated[
        float | None,
        Doc(
            "The longest wait that Warren's timer for this stage can cause, in seconds. Null if the stage has no timer."
        ),
    ]


class FindingRow(t.TypedDict, total=False):
    """Something that explains the results."""

    id: t.Required[str]
    severity: t.Required[str]
    sentence: t.Required[str]
    because: t.Required[str]
    families: t.Annotated[list[str], Doc("The families of the objectives on which it bears.")]
    explains: t.Annotated[list[str], Doc("The objectives whose misses it explains.")]
    role: t.Annotated[str, Doc("How it explains a miss, such as cause, hardware, profile or busy. A symptom has none.")]
    objective: t.Annotated[str, Doc("The objective whose miss it states in more detail.")]
    phase: t.Annotated[str, Doc("The phase whose failure it reports.")]
    step: t.Annotated[str, Doc("The step of the scenario that it is about.")]
    sign: t.Annotated[str, Doc("The site of the crash that it reports, or the RPC that was refused.")]
    defects: t.Annotated[list[str], Doc("The known defects that it shows.")]
    details: t.Annotated[list[str], Doc("Lines of evidence, such as a stack.")]
    advice: t.Annotated[str, Doc("The next step.")]
    command: t.Annotated[str, Doc("The shell command that the advice introduces.")]
    offer: t.Annotated[
        str, Doc("What that command does, if it runs a playbook. Reports format it again for the reader's shell.")
    ]
    arguments: t.Annotated[dict[str, str], Doc("The variables for that playbook.")]


class RunJudgement(Conclusion):
    """The verdict on the run, and on each objective."""

    objectives: list[Judgement]
    reason: t.NotRequired[t.Annotated[str, Doc("The summary without the verdict.")]]


class Truncation(t.TypedDict):
    """A list or mapping that was cut to keep results.json below its size limit."""

    path: str
    kept: int
    of: int


class Results(t.TypedDict):
    """The file is at most 1 MB and contains no secrets. Time series and raw samples are in separate files next to it.

    New keys may be added to run, environment and measurements without a new schema number.
    """

    schema: int
    run: RunInfo
    environment: Environment
    plan: PlanData
    measurements: t.Annotated[
        Measurements,
        Doc(
            "One key for each phase, as documented by the phase's module. The key steps has the measurements of single "
            "steps, by step id. An object with the key value is a measured number, and one with p50 and p99 is a "
            "distribution."
        ),
    ]
    audit: RunAudit
    cleanup: t.Annotated[
        CleanupResult | None,
        Doc("A copy of measurements.cleanup, which shows whether the cluster is clean for the next run."),
    ]
    timeline: t.NotRequired[Timeline]
    anatomy: t.NotRequired[
        t.Annotated[
            list[AnatomyRow],
            Doc(
                "The stages from a create until its containers are seen running, in order. "
                "Each time is a mean over all containers. Only in runs that waited for containers."
            ),
        ]
    ]
    histories: t.NotRequired[
        t.Annotated[
            dict[str, ExampleHistory],
            Doc("What happened to one example of a missed objective, by the id of the judgement."),
        ]
    ]
    findings: list[FindingRow]
    judgement: RunJudgement
    files: t.Annotated[list[str], Doc("The samples, profiles and logs that were fetched, relative to this file.")]
    truncated: t.NotRequired[
        t.Annotated[
            list[Truncation],
            Doc(
                "The lists and mappings that were truncated to stay within 1 MB, "
                "and how many of their entries were kept."
            ),
        ]
    ]


class Outcome(t.TypedDict):
    """The combined results of all steps of a run, ready to be judged and reported."""

    measurements: Measurements
    audit: RunAudit
    phases: list[PhaseRow]
    problems: list[str]


def program_of(document: Results) -> TestedProgram:
    """Return the tested program, which is empty if the run did not get to know it."""
    return document["environment"].get("program") or {}


def names_in_setting(run: RunInfo, setting: str) -> list[str]:
    """Return the value of a setting that lists names, or [] if it has its default."""
    names = run.get("settings", {}).get(setting)
    return list(map(str, names)) if isinstance(names, list) else []
