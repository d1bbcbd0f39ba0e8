# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The defaults and limits that modules share with the settings. `make format` writes this file."""

NETNS_NAME = "warren"
NETNS_DIRECTORY = "/var/lib/warren-load-netns"
SCALE = "small"
IMAGE = "registry.k8s.io/pause:3.9"
DIALECT = "auto"
TLS = "auto"
TLS_NAME = "localhost"
FAIL_AT = "missed"
CREATE_CONCURRENCY = 1
CREATE_RATE = 0.0
LATENCY_ARRIVALS = "poisson"
LATENCY_METHODS = "ListServices"
LATENCY_CONCURRENCY = 0
GIVE_UP = True
FOLLOW_UNLISTED = False
ALLOW_FOREIGN = False
PROFILE_SECONDS = 30.0
SCALE_TO = "double"
CAPACITY_DIMENSION = "services"
CAPACITY_BUDGET = 1800.0
CHURN = 0.0
CHURN_INTERVAL = 60.0
CHURN_PURGE = True
FAULT_COUNT = 1
FAULT_TOGETHER = False
FAULT_ANYWAY = False
FAULT_LOSS = 0.0
FAULT_OFFSET = 0.0
FAULT_MEMORY = 0
FAULT_DISK_RATE = 0
FAULT_DISK_IOPS = 0
PROBE_RATE = 20.0
CLOCK_FACTOR = 1.0

MAXIMUM = {
    "missing_workers": 100,
    "managers": 100,
    "workers": 10000,
    "manager_hosts": 100,
    "worker_hosts": 1000,
    "netns_latency": 60000,
    "netns_loss": 100,
    "generator_hosts": 100,
    "machine_disk": 10000,
    "expires_after": 2400,
    "answer_deadline": 2592000,
    "services": 100000,
    "replicas": 10000,
    "container_memory": 1000000,
    "port_base": 65486,
    "create_concurrency": 10000,
    "create_rate": 100000,
    "create_deadline": 2592000,
    "await_deadline": 2592000,
    "cleanup_deadline": 2592000,
    "latency_calls": 50000000,
    "latency_seconds": 2592000,
    "latency_rate": 100000,
    "latency_warm_up": 3600,
    "latency_concurrency": 10000,
    "probe_services": 1000,
    "seed": 4294967295,
    "profile_seconds": 3600,
    "profile_interval": 2592000,
    "memory_profile_rate": 1000000000,
    "capacity_budget": 2592000,
    "capacity_start": 100000,
    "capacity_max": 100000,
    "capacity_predict": 1000000000,
    "hold": 2592000,
    "churn": 100,
    "churn_interval": 2592000,
    "settle": 2592000,
    "rounds": 1000,
    "fault_after": 2592000,
    "fault_seconds": 3600,
    "fault_count": 1000,
    "fault_loss": 100,
    "fault_offset": 315360000,
    "fault_memory": 1000000,
    "fault_disk_rate": 1000000000,
    "fault_disk_iops": 1000000000,
    "probe_rate": 1000,
    "clock_factor": 1000,
}
