# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of the declared settings. `make format` writes this file. PRIVATE to the collection."""

import typing as t


class Declared(t.TypedDict):
    cluster: str
    sandbox: bool
    endpoint: str
    binary: str
    binary_sha256: str
    worker_kind: str
    install_runtime: bool
    missing_workers: float
    wipe: bool
    workers: int | None
    provider: str
    netns_name: str
    netns_directory: str
    wheels: str
    scale: str
    scenario_file: str
    services_file: str
    image: str
    container_memory: float
    image_archive: str
    dialect: str
    tls: str
    ca_file: str
    tls_name: str
    client_cert_file: str
    client_key_file: str
    state_dir: str
    results_dir: str
    fail_at: str
    all_targets: bool
    objectives_file: str
    create_concurrency: int
    create_rate: float
    latency_arrivals: str
    latency_methods: list[str]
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
    clock_factor: float
    repairs: list[str]
    defects: list[str]
    heartbeats: str
