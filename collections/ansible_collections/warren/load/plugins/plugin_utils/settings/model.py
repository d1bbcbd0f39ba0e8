# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The type of the dictionary that the `cluster` lookup returns."""

from __future__ import annotations

import typing as t

from .declared import Declared


class ManagerConfig(t.TypedDict):
    name: str
    api_address: str
    raft_address: str | None
    http_address: str | None


class Locators(t.TypedDict, total=False):
    """The files, URLs and patterns that are used to locate a process and its metrics."""

    pid_file: str
    log_file: str
    stats_file: str
    metrics_url: str
    pprof_url: str
    match: str
    listens: str
    api_addresses: list[str]
    transient: bool


class MonitoredProcess(Locators):
    """A process to sample or profile."""

    name: str
    kind: str  # manager, worker or other


class SamplerConfig(t.TypedDict):
    """The configuration of the sampler, which records the resource usage of one machine's processes."""

    host: str
    dir: str
    processes: list[MonitoredProcess]


class ProfilerConfig(SamplerConfig):
    managers: bool  # whether one of the processes is a manager


class Fleet(t.TypedDict):
    """A process that runs ``count`` hollow workers, numbered from ``first``."""

    name: str
    first: int
    count: int


class RunningNode(t.TypedDict):
    node: str
    name: str
    pid: int
    labels: dict[str, str]


class ExistingNetwork(t.TypedDict):
    """The sandbox's namespace hosts, as they are. ``labels`` are a manager's, and empty if no cluster runs there."""

    range: str
    workers: int
    labels: dict[str, str]


class SandboxNetwork(t.TypedDict):
    """The namespace hosts of a sandbox with real workers."""

    name: str
    directory: str
    range: str  # empty if it is yet to be chosen
    workers: list[str]  # the hosts that the settings ask for; empty if the sandbox is to be hollow
    in_inventory: bool
    exists: bool
    running: bool
    kept: bool  # whether its cluster outlives a run


class ServiceKind(t.TypedDict):
    """An entry of the user's services file, without its environment and command."""

    services: int
    image: str
    replicas: int
    own: bool  # whether the entry defines its own environment or command
    mode: t.NotRequired[str]
    failing: t.NotRequired[bool]
    bystander: t.NotRequired[bool]
    temporary: t.NotRequired[bool]


class FaultTarget(t.TypedDict):
    """A node that the fault may hit."""

    name: str  # a worker's node id, or a manager's name in the inventory
    process: str  # the name under which it is sampled
    host: str
    dir: str
    ask: dict[str, object]  # the arguments for the `fault` module


class FaultPlan(t.TypedDict):
    """The fault of a run. Times are seconds after the first create."""

    role: str
    kind: str
    after: float
    seconds: float
    count: int
    alone: t.NotRequired[bool]  # whether the target is the only manager
    final: t.NotRequired[bool]  # whether it is a power loss after which the manager stays down
    noticed: bool  # whether the fault lasts long enough for Warren to mark the worker down
    together: bool
    anyway: bool
    ask: dict[str, object]  # extra arguments for the `fault` module, specific to this kind of fault
    last: float  # seconds from the first create to the end of the last fault
    span: float  # seconds from the first create call to the last create call
    create_rate: float
    probe_rate: float
    candidates: list[FaultTarget]
    own_kernel: list[str]  # the hosts that do not run on the controller's kernel


class Scale(t.TypedDict):
    """A preset size of the cluster and the load."""

    services: int
    replicas: int
    managers: int
    workers: int
    dialect: str


# Each class below is a part of Settings, returned by one function in cluster_facts.py or load_plan.py.


class NodeSettings(t.TypedDict):
    """The settings that describe the cluster's nodes and the Warren program that they run."""

    name: str
    sandbox: bool
    ours: bool  # whether these playbooks start and stop the cluster
    simulated: bool
    binary: str
    program: str
    environment: dict[str, str]
    generator: str
    generators: list[str]
    running: list[RunningNode]
    found: dict[str, str]  # the settings that the running sandbox was started with
    kept_nodes: list[str]
    lost_nodes: list[str]
    running_managers: list[str]
    hollow_hosts: list[str]
    hollow_workers: int
    hollow_prefix: str
    workers_apart: list[str]
    fleet: Fleet
    fleets: dict[str, Fleet]
    fleet_hosts: list[str]


class HostSettings(t.TypedDict):
    """The settings that describe the inventory's hosts and how to run tasks on them."""

    local: bool
    logins: list[str]
    refusals: list[str]
    manager_hosts: list[str]
    worker_hosts: list[str]
    lock_host: str
    workers_to_spare: int
    worker_kind: str
    install_runtime: bool
    python: str
    _own_vms: list[str]  # the Lima VMs that hosts-up created
    _exposed: list[str]  # the managers' hosts that strangers may reach


class PathSettings(t.TypedDict):
    """The paths of files and folders."""

    wheels: str
    image_archive: str
    objectives_file: str
    services_file: str
    results_dir: str
    state_dir: str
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
    requirements: list[str]


class ApiSettings(t.TypedDict):
    """How to reach the managers' API."""

    ca_file: str
    client_cert_file: str
    client_key_file: str
    _given_ca_file: str
    _issued_name: str  # the file name of a client certificate that we requested or copied
    dialect: str
    tls: str
    port_base: int
    managers: list[ManagerConfig]
    me: ManagerConfig  # the current host's manager addresses; empty if the host is not a manager
    raft_map: str
    connection: dict[str, object]  # the connection arguments shared by all modules that call the API


class MonitoringSettings(t.TypedDict):
    """The processes to sample and profile."""

    samplers: list[SamplerConfig]
    shares_host: bool
    generators_beside_managers: list[str]
    container_hosts: list[str]
    profilers: list[ProfilerConfig]
    profile_note: str
    node_processes: list[MonitoredProcess]
    _read_only: list[SamplerConfig]  # with an endpoint, each listed host and the processes to look for there


class WorkloadSettings(t.TypedDict):
    """The services to create."""

    services: int
    replicas: int
    containers: int  # the containers that should run; those of failing services do not count
    nodes: int  # the number of workers that ``containers`` assumes
    per_node: int  # the containers on each node, which is the number of global services that are not failing
    failing: int  # the number of services that are expected to fail
    image: str
    images: list[str]
    kinds: str  # the kinds of service as JSON, including their environments and commands
    kinds_shown: list[ServiceKind]


class DeadlineSettings(t.TypedDict):
    """The deadlines of phases, in seconds."""

    create_deadline: float
    await_deadline: float


class HoldSettings(t.TypedDict):
    """The settings of the hold phase, which keeps the load on the cluster for a set time."""

    replaced: int
    hold_profile_interval: float


class LatencySettings(t.TypedDict):
    """The settings of the latency test."""

    latency_arrivals: str
    latency_calls: int
    latency_rate: float
    latency_seconds: float
    latency_warm_up: float
    latency_window: float
    latency_calibration: float


class LoadSettings(WorkloadSettings, DeadlineSettings, HoldSettings, LatencySettings):
    """The load and the fault of a run."""

    latency_methods: list[str]
    clock_factor: float
    fault: FaultPlan  # empty unless warren_load_fault_target is set
    create_rate: float
    create_concurrency: int
    pull_before: bool
    keep_left: bool
    remove_orphans: bool


# pylint: disable-next=duplicate-bases
class Settings(Declared, NodeSettings, HostSettings, PathSettings, ApiSettings, MonitoringSettings, LoadSettings):
    """The declared settings, plus the values derived from them and from the inventory."""

    errors: list[str]
    judged_fixed: list[str]  # the listed ones of `fixed`, or nothing for the base of a comparison
    _reproduces: str  # the id of the known defect whose reproducer the scenario is, or ""
    _managers_wanted: int  # by the sandbox's scale, or by the inventory
    _start_errors: list[str]  # those of the errors that matter only if nodes or a load are to start
    _flags: dict[str, list[str]]
    _notes: list[str]
    _at_start: dict[str, str]  # the given settings that only take effect when a node starts
    _other_shape: list[str]  # how the workers of the running sandbox differ from those that were asked for
    _hybrid: bool  # whether the sandbox is one hybrid node
    _admits_all: bool  # whether access_from covers every address
    _cuts_power: bool  # whether a step of the run injects the fault power_loss
    _gateway: str  # this machine's address, if only the sandbox's managers have network namespaces
    _given_addresses: list[str]  # the address settings that the user gave for the sandbox's managers
    _embedded: bool  # whether this is the sandbox, on loopback or in namespaces
    _network: SandboxNetwork
