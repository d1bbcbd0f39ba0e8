# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of the declared settings. `make format` writes this file."""

import typing as t

BoolName = t.Literal[
    "sandbox",
    "external_containerd",
    "install_runtime",
    "wipe",
    "spot",
    "all_regions",
    "all_targets",
    "give_up",
    "follow_unlisted",
    "allow_foreign",
    "profile",
    "churn_purge",
    "fault_together",
    "fault_anyway",
    "keep",
    "confirm",
]
IntName = t.Literal[
    "manager_hosts",
    "worker_hosts",
    "generator_hosts",
    "machine_disk",
    "port_base",
    "create_concurrency",
    "latency_concurrency",
    "memory_profile_rate",
    "rounds",
    "fault_count",
    "fault_memory",
    "fault_disk_rate",
    "fault_disk_iops",
]
OptionalIntName = t.Literal[
    "managers",
    "workers",
    "services",
    "replicas",
    "latency_calls",
    "probe_services",
    "seed",
    "capacity_start",
    "capacity_max",
    "capacity_predict",
]
FloatName = t.Literal[
    "missing_workers",
    "netns_latency",
    "netns_loss",
    "expires_after",
    "answer_deadline",
    "container_memory",
    "create_rate",
    "cleanup_deadline",
    "profile_seconds",
    "profile_interval",
    "capacity_budget",
    "hold",
    "churn",
    "churn_interval",
    "settle",
    "fault_seconds",
    "fault_loss",
    "fault_offset",
    "probe_rate",
    "clock_factor",
]
OptionalFloatName = t.Literal[
    "create_deadline",
    "await_deadline",
    "latency_seconds",
    "latency_rate",
    "latency_warm_up",
    "fault_after",
]
TextName = t.Literal[
    "cluster",
    "endpoint",
    "binary",
    "binary_sha256",
    "worker_kind",
    "provider",
    "netns_name",
    "netns_directory",
    "wheels",
    "netns_range",
    "machine_types",
    "machine_image",
    "manager_disk_type",
    "machine_prices",
    "owner",
    "zone",
    "ssh_public_key",
    "scale",
    "scenario_file",
    "services_file",
    "image",
    "image_archive",
    "dialect",
    "tls",
    "ca_file",
    "tls_name",
    "client_cert_file",
    "client_key_file",
    "state_dir",
    "results_dir",
    "fail_at",
    "objectives_file",
    "latency_arrivals",
    "scale_to",
    "update_image",
    "capacity_dimension",
    "fault",
    "fault_target",
    "fault_interface",
    "resume",
    "image_pull",
    "left_containers",
    "orphans",
    "costs",
    "heartbeats",
    "api_address",
    "raft_address",
    "http_address",
    "log_file",
    "node_address",
    "host_id",
]
ListName = t.Literal[
    "fixed",
    "access_from",
    "ssh_from",
    "latency_methods",
    "repairs",
    "defects",
]


class Declared(t.TypedDict):
    cluster: str
    endpoint: str
    binary_sha256: str
    fixed: list[str]
    external_containerd: bool
    missing_workers: float
    access_from: list[str]
    wipe: bool
    workers: int | None
    provider: str
    netns_name: str
    netns_directory: str
    scale: str
    scenario_file: str
    container_memory: float
    tls_name: str
    fail_at: str
    all_targets: bool
    cleanup_deadline: float
    latency_concurrency: int
    give_up: bool
    probe_services: int | None
    seed: int | None
    follow_unlisted: bool
    allow_foreign: bool
    profile: bool
    profile_seconds: float
    profile_interval: float
    memory_profile_rate: int
    scale_to: str
    update_image: str
    capacity_dimension: str
    capacity_budget: float
    capacity_start: int | None
    capacity_max: int | None
    capacity_predict: int | None
    hold: float
    churn: float
    churn_interval: float
    churn_purge: bool
    settle: float
    rounds: int
    fault_target: str
    fault_after: float | None
    fault_seconds: float
    fault_count: int
    fault_together: bool
    fault_anyway: bool
    fault_loss: float
    fault_interface: str
    fault_offset: float
    fault_memory: int
    fault_disk_rate: int
    fault_disk_iops: int
    probe_rate: float
    keep: bool
    resume: str
    confirm: bool
    image_pull: str
    left_containers: str
    orphans: str
    costs: str
    repairs: list[str]
    defects: list[str]
    heartbeats: str
