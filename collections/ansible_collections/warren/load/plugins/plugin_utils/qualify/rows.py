# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows of a scorecard."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.api import known_defects as known

from .excuses import TARGETS
from .parts import LEADER_LOSS, LOAD, NAMES, OUTAGE, POWER_CUT, RESTART, SERVICES, WORKER, WORKER_LOSS


class Check(t.NamedTuple):
    """A guarantee of an orchestrator. It holds if all the objectives of ``proof`` pass in one of ``parts``."""

    id: str
    label: str
    junit_name: str
    """It never changes, because CI servers track test cases by it."""
    parts: tuple[str, ...]
    proof: tuple[str, ...]
    defects: tuple[known.Defect, ...] = ()
    also: tuple[str, ...] = ()
    """The other objectives and families whose misses fail it."""
    steps: tuple[str, ...] = ()
    """The steps whose misses fail it."""
    depends_on_worker: bool = False
    """Whether the build's own worker could fare otherwise than a hollow one, which no other row would show."""


_WITHOUT_FAULT = (LOAD, SERVICES)
_RECOVERY = ("writes-recovered", "replicas-missing", "containers-stable")
REPLICAS = Check(
    "replicas",
    "Replica counts",
    "Services get their replicas, no more and no fewer",
    _WITHOUT_FAULT,
    ("containers-running", "containers-stable"),
    also=("containers-died",),
)
REPLIES = Check("replies", "API replies", "Replies are right", _WITHOUT_FAULT, ("wrong-replies",), also=("refusals",))
RACES = Check(
    "races", "Overlapping writes", "Overlapping writes both take effect", _WITHOUT_FAULT, (), (known.LOST_UPDATES,)
)
UPDATES = Check(
    "update",
    "Rolling updates",
    "An update keeps replicas available",
    (SERVICES,),
    ("update-finished", "update-available", "update-one-by-one"),
    (known.ROLLING_UPDATE,),
    steps=("rolling_update",),
)
WRITES = Check(
    "writes", "Writes during faults", "Acknowledged writes survive", (LEADER_LOSS, OUTAGE, RESTART), ("lost-writes",)
)
REAL_WORKER = Check(
    WORKER,
    "Warren's own worker",
    "The build's worker starts, stops and reports containers",
    (WORKER, SERVICES),
    ("containers-running", "containers-stopped", "containers-noticed", "containers-replaced"),
)
LEAKS = Check("leaks", "Goroutines and files", "Managers leak no goroutines or open files", _WITHOUT_FAULT, ())
OTHERS = Check("others", "Other checks", "All other checks pass", NAMES, ("process-stability",))
CHECKS = (
    REPLICAS,
    REPLIES,
    RACES,
    Check(
        "scale",
        "Scaling",
        "Services scale up and down",
        (SERVICES,),
        ("scale-converged",),
        also=("containers-stopped",),
        steps=("up", "down", "up_again"),
    ),
    UPDATES,
    Check(
        "delete",
        "Effects of deletes",
        "Deleted services are gone",
        _WITHOUT_FAULT,
        ("no-leftover",),
        (known.ORPHANS, known.RECORDS, known.REVIVED_RECORDS, known.EARLY_STOPS, known.FORGOTTEN_CONTAINERS),
        ("cleanup",),
        ("delete",),
    ),
    Check(
        "dead-container",
        "Container replacement",
        "A dead container is replaced",
        (SERVICES,),
        ("containers-noticed", "containers-replaced"),
        also=("exit-states",),
        steps=("kill_containers",),
    ),
    REAL_WORKER,
    Check(
        WORKER_LOSS,
        "Worker failover",
        "A dead worker's containers move",
        (WORKER_LOSS,),
        ("worker-undetected", "replicas-missing"),
    ),
    Check(
        LEADER_LOSS,
        "Leader failover",
        "It survives the leader's loss",
        (LEADER_LOSS,),
        ("failover-election", *_RECOVERY),
        (known.FAILOVER, known.MANAGER_JOIN),
        depends_on_worker=True,
    ),
    Check(
        OUTAGE,
        "Outage recovery",
        "It survives the only manager's outage",
        (OUTAGE,),
        _RECOVERY,
        (known.MANAGER_OUTAGE,),
        depends_on_worker=True,
    ),
    Check(
        RESTART,
        "Manager restart",
        "A manager restarts on its data",
        (RESTART,),
        ("restart-state",),
        (known.MANAGER_RESTART,),
        depends_on_worker=True,
    ),
    WRITES,
    Check(POWER_CUT, "Writes in a power cut", "Writes survive a power cut", (POWER_CUT,), ("lost-writes",)),
    LEAKS,
    OTHERS,
)
_TARGET_LABELS = [
    "Manager memory",
    "Worker memory",
    "API latency p50",
    "API latency p99",
    "Service creation",
    "Scheduler latency",
    "Cluster size",
    "Services per cluster",
    "Containers per cluster",
]
GUIDE = tuple(
    Check(name, label, label, (LOAD, WORKER) if name == "worker-memory" else (LOAD,), (name,))
    for name, label in zip(TARGETS, _TARGET_LABELS, strict=True)
)
