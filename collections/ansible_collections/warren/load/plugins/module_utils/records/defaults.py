# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The defaults that modules share with the settings. `make format` writes this file."""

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
