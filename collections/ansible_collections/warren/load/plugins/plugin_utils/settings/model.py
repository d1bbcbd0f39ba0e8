# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The type of the dictionary that lookup `cluster` returns. PRIVATE to the collection."""

from __future__ import annotations

import typing as t

from .declared import Declared


class Manager(t.TypedDict):
    name: str
    api_address: str
    raft_address: str | None
    http_address: str | None


class Process(t.TypedDict, total=False):
    """A process to sample or profile, and the ways to find it."""

    name: t.Required[str]
    kind: t.Required[str]  # manager, worker or other
    pid_file: str
    log_file: str
    stats_file: str
    metrics_url: str
    pprof_url: str
    match: str
    listens: str
    transient: bool


class Sampler(t.TypedDict):
    """The sampler of one machine."""

    host: str
    dir: str
    processes: list[Process]


class Profiler(Sampler):
    managers: bool  # whether one of the processes is a manager


class Fleet(t.TypedDict):
    """One process of hollow workers."""

    name: str
    first: int
    count: int


class RunningNode(t.TypedDict):
    node: str
    name: str
    pid: int
    labels: dict[str, str]


class ServiceKind(t.TypedDict):
    """An entry of the user's services file, without its environment and command."""

    services: int
    image: str
    replicas: int
    own: bool  # whether it has an environment or a command


class FaultTarget(t.TypedDict):
    """A node that the fault may hit."""

    name: str
    host: str
    dir: str
    ask: dict[str, object]  # the arguments of module `fault`


class FaultPlan(t.TypedDict):
    """The fault of a run. Times are seconds after the first create."""

    role: str
    kind: str
    after: float
    seconds: float
    count: int
    noticed: bool  # whether a worker is silent for long enough to be marked down
    together: bool
    anyway: bool
    ask: dict[str, object]  # the arguments of module `fault` that only some kinds take
    last: float  # when the last fault ends
    span: float  # when the creates end
    create_rate: float
    probe_rate: float
    candidates: list[FaultTarget]


class Settings(Declared):
    """The declared settings, and what follows from them and from the inventory."""

    # Nodes
    name: str
    ours: bool  # whether these playbooks start and stop the cluster
    simulated: bool
    program: str
    environment: dict[str, str]
    managers: list[Manager]
    me: Manager
    running: list[RunningNode]
    found: dict[str, str]
    kept_nodes: list[str]
    lost_nodes: list[str]
    running_managers: list[str]
    hollow_workers: int
    hollow_prefix: str
    workers_apart: list[str]
    workers_to_spare: int
    fleet: Fleet
    fleets: dict[str, Fleet]
    _flags: dict[str, list[str]]

    # Hosts
    generator: str
    generators: list[str]
    generators_beside_managers: list[str]
    shares_host: bool
    manager_hosts: list[str]
    worker_hosts: list[str]
    hollow_hosts: list[str]
    fleet_hosts: list[str]
    container_hosts: list[str]
    lock_host: str
    local: bool
    logins: list[str]
    python: str
    requirements: list[str]

    # Paths
    dir: str
    controller_dir: str
    first_manager_dir: str
    libraries_dir: str
    node_dir: str
    packed_dir: str
    programs_dir: str
    shares_dir: str
    worker_dir: str
    lock_file: str
    simulator: str
    venv: str

    # API
    port_base: int
    raft_map: str
    connection: dict[str, object]  # the arguments that every module with an API client takes

    # Monitoring
    samplers: list[Sampler]
    profilers: list[Profiler]
    profile_note: str
    node_processes: list[Process]
    hold_profile_interval: float

    # Load
    services: int
    replicas: int
    containers: int
    images: list[str]
    kinds: str  # JSON, with the environments and commands
    kinds_shown: list[ServiceKind]
    kinds_secrets: list[str]
    replaced: int
    create_deadline: float
    await_deadline: float
    cleanup_deadline: float
    latency_calls: int
    latency_rate: float
    latency_seconds: float
    latency_warm_up: float
    latency_window: float
    latency_calibration: float
    fault: FaultPlan  # empty without warren_load_fault_target
    pull_before: bool
    keep_left: bool
    remove_orphans: bool

    # Messages
    errors: list[str]
    refusals: list[str]
    _notes: list[str]
