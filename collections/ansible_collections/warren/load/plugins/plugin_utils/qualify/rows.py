# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rows of a scorecard."""

from __future__ import annotations

import typing as t
from collections.abc import Callable, Mapping

from ...module_utils.api import features
from ...module_utils.api import known_defects as known
from ...module_utils.judge import row_defaults
from ...module_utils.records.measurements.tree import Measurements
from . import row_figures as figures
from .parts import (
    FEATURES,
    HYBRID,
    LEADER_LOSS,
    LOAD,
    NAMES,
    ON_HYBRID_NODE,
    OUTAGE,
    POWER_CUT,
    RESTART,
    SERVICES,
    WORKER,
    WORKER_LOSS,
)


class Count(t.NamedTuple):
    of: Callable[[figures.Runs], int]
    if_zero: str


class Guarantee(t.NamedTuple):
    """A guarantee of an orchestrator. It holds if all the objectives of ``proof`` pass in all its ``parts``.

    The key `scorecard` in objectives.yml says which misses fail it.
    """

    id: str
    label: str
    junit_name: str
    """It never changes, because CI servers track test cases by it."""
    parts: tuple[str, ...]
    proof: tuple[str, ...]
    describe: Callable[[figures.Runs], str | None] | None = None
    """Returns what its parts measured."""
    defects: tuple[known.Defect, ...] = ()
    steps: tuple[str, ...] = ()
    """The steps whose misses fail it."""
    doubt: Callable[[Mapping[str, Measurements]], str] = lambda _by_part: ""
    """Returns why it was not tested although its proof passed, or ""."""
    counts: tuple[Count, ...] = ()
    """What its parts must have counted at least once. Otherwise its proof has passed for lack of anything to judge."""
    unplanned: str = "its part was not planned"
    depends_on_worker: bool = False
    """Whether the build's own worker could fare otherwise than a hollow one, which no other row would show."""
    proof_if_planned: tuple[str, ...] = ()
    """Objectives that must pass too, if the part has them. ``describe`` says if it does not."""


_WITHOUT_FAULT = (LOAD, SERVICES)
_CLUSTERS = tuple(name for name in NAMES if name not in ON_HYBRID_NODE)  # those feed only their own rows
_RECOVERY = ("writes-recovered", "replicas-missing", "containers-stable")
_RAN = Count(figures.running, "no container ran")
_KILLED = Count(figures.killed, "no container was ended")
_LIFE_CYCLE_PROOF = ("containers-running", "containers-stopped", "containers-noticed", "containers-replaced")
_LIFE_CYCLE = (
    _RAN,
    Count(figures.stopped, "no container was seen to stop"),
    _KILLED,
    Count(figures.exits_seen, "no poll saw the state of a container after its exit"),
)
_WRITES = Count(figures.acknowledged, "no write was acknowledged")
UPDATES = Guarantee(
    "update",
    "Rolling updates",
    "An update keeps replicas available",
    (SERVICES,),
    ("update-finished", "update-available", "update-one-by-one"),
    figures.update,
    (known.ROLLING_UPDATE,),
    ("rolling_update",),
    counts=(Count(figures.updated, "no container was replaced"),),
)
LEAKS = Guarantee(
    "leaks",
    "Goroutines and files",
    "Managers leak no goroutines or open files",
    _WITHOUT_FAULT,
    ("kept-goroutines", "kept-files"),
    figures.kept_counts,
    doubt=figures.large_rise,
)
START = Guarantee("start", "Cluster start", "A cluster comes up", _CLUSTERS, (), figures.clusters)
OTHERS = Guarantee("others", "Other checks", "All other checks pass", _CLUSTERS, ("process-stability",), figures.others)
# The scorecard has one row for each feature that was tried, or else this one for all.
ALL_FEATURES = Guarantee(FEATURES, "Features", "The features work", (FEATURES,), ("features-work",))
OF_FEATURE = {
    name: Guarantee(name, label, junit_name, (FEATURES,), (), defects=(defect,) if defect else ())
    for name, label, junit_name, defect in features.FEATURES.values()
}
CHECKS = (
    START,
    Guarantee(
        "replicas",
        "Replica counts",
        "Services get their replicas, no more and no fewer",
        _WITHOUT_FAULT,
        ("containers-running", "containers-stable"),
        figures.replicas,
        counts=(_RAN,),
    ),
    Guarantee(
        "replies",
        "API replies",
        "Replies are right",
        _WITHOUT_FAULT,
        ("wrong-replies",),
        figures.replies,
        counts=(Count(figures.checked, "no reply was checked"),),
    ),
    Guarantee(
        "races",
        "Overlapping writes",
        "Overlapping writes both take effect",
        _WITHOUT_FAULT,
        (),
        figures.races,
        (known.LOST_UPDATES,),
        doubt=figures.too_few_races,
    ),
    Guarantee(
        "scale",
        "Scaling",
        "Services scale up and down",
        (SERVICES,),
        ("scale-converged",),
        figures.scale,
        steps=("up", "down", "up_again"),
    ),
    UPDATES,
    Guarantee(
        "delete",
        "Effects of deletes",
        "Deleted services are gone",
        _WITHOUT_FAULT,
        ("no-leftover",),
        figures.deletes,
        (known.ORPHANS, known.RECORDS, known.REVIVED_RECORDS, known.EARLY_STOPS, known.FORGOTTEN_CONTAINERS),
        ("delete",),
        counts=(Count(figures.deleted, "no service was deleted"),),
    ),
    Guarantee(
        "dead-container",
        "Container replacement",
        "A dead container is replaced",
        (SERVICES,),
        ("containers-noticed", "containers-replaced"),
        figures.dead_containers,
        steps=("kill_containers",),
        counts=(_KILLED,),
    ),
    Guarantee(
        WORKER,
        "Warren's own worker",
        "The build's worker starts, stops and reports containers",
        (WORKER,),
        _LIFE_CYCLE_PROOF,
        figures.real_worker,
        counts=_LIFE_CYCLE,
        unplanned="no part had a real worker",
        proof_if_planned=("start-failures",),
    ),
    Guarantee(
        HYBRID,
        "Hybrid node",
        "A hybrid node starts, stops and reports containers",
        (HYBRID,),
        _LIFE_CYCLE_PROOF,
        figures.life_cycle,
        counts=_LIFE_CYCLE,
        unplanned="no part had a hybrid node",
    ),
    ALL_FEATURES,
    Guarantee(
        WORKER_LOSS,
        "Worker failover",
        "A dead worker's containers move",
        (WORKER_LOSS,),
        ("worker-undetected", "replicas-missing"),
        figures.worker_loss,
        counts=(Count(figures.moved, "no container had to move"),),
    ),
    Guarantee(
        LEADER_LOSS,
        "Leader failover",
        "It survives the leader's loss",
        (LEADER_LOSS,),
        ("failover-election", *_RECOVERY),
        figures.leader_loss,
        (known.FAILOVER, known.MANAGER_JOIN),
        depends_on_worker=True,
    ),
    Guarantee(
        OUTAGE,
        "Outage recovery",
        "It survives the only manager's outage",
        (OUTAGE,),
        _RECOVERY,
        figures.outage,
        (known.MANAGER_OUTAGE,),
        doubt=figures.outage_too_short,
        depends_on_worker=True,
    ),
    Guarantee(
        RESTART,
        "Manager restart",
        "A manager restarts on its data",
        (RESTART,),
        ("restart-state",),
        figures.restart,
        (known.MANAGER_RESTART,),
        depends_on_worker=True,
    ),
    Guarantee(
        "writes",
        "Writes during faults",
        "Acknowledged writes survive",
        (OUTAGE, LEADER_LOSS, RESTART),
        ("lost-writes",),
        figures.writes,
        counts=(_WRITES,),
    ),
    Guarantee(
        POWER_CUT,
        "Writes in a power cut",
        "Writes survive a power cut",
        (POWER_CUT,),
        ("lost-writes",),
        figures.writes,
        counts=(_WRITES,),
    ),
    LEAKS,
    OTHERS,
)


def _target(name: str, label: str, parts: tuple[str, ...]) -> Guarantee:
    check = Guarantee(name, label, label, parts, (name,))
    return check._replace(describe=figures.worker_memory, counts=(_RAN,)) if name == "worker-memory" else check


GUIDE = tuple(
    _target(name, row["label"], tuple(row["scorecard"]))
    for name, row in row_defaults.built_in().items()
    if "guide" in row.get("traits", ())
)
_OF_DEFECT = {name: Guarantee(name, name, name, (), ()) for name in known.DEFECTS}


def check_of_defect(defect: str) -> Guarantee:
    """Return the guarantee that a defect breaks. One that no row names stands for itself."""
    checks = (*CHECKS, *OF_FEATURE.values())
    return next((check for check in checks if known.DEFECTS[defect] in check.defects), _OF_DEFECT[defect])
