# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The table of which causes explain which misses. causes.py queries it.

A cause explains a miss if one of its rows lists the miss, the run has all the evidence that the row needs, and the miss
happened where the row says. The misses that it explains are listed in its block of the summary. On the scorecard of
qualify.yml, a known defect also excuses a miss, but only through a row with a bound, and only up to that bound.
Whether a miss is Warren's fault at all is decided in blame.py.
"""

from __future__ import annotations

import typing as t
from collections.abc import Callable

from . import cause_evidence as ev

# The traits of misses. A row can list them like an objective or a family.
SYMPTOM = "symptom"  # anything but a crash, a lost write or a wrong reply
MATTER_OF_DEGREE = "amount"  # a time, a rate or a size, or work that was not finished in time; not a wrong count
TIMED_OUT = "timed out"
HOLLOW = "rests on hollow workers"
UNDECIDED = "undecided"
PHASE = "failed phase"
RECORDS = "service records"  # the topic of side effects that changed no container
CONNECTION_ERRORS = "connection errors"  # in a log

FAULT, START_CRASH, SLOW_MANAGER, SLOW_HARDWARE = "fault", "start-crash", "slow manager", "hardware"
# A finding that names the families it affects: an error from Warren, or a profile stored by an earlier release.
STATED_ERROR, STORED_PROFILE = "cause", "profile"


class Bound(t.NamedTuple):
    """How far a value may be from its limit, and still be due to a known defect."""

    text: str
    """The bound's description in the documentation."""
    amount: Callable[[ev.CauseCase], float]
    is_ceiling: bool = False
    """Whether no miss can be larger, so that a gap in the data hides nothing."""


class Cause(t.NamedTuple):
    name: str
    explains: tuple[str, ...]
    """Objectives, families, topics or traits."""
    needs: tuple[ev.Need, ...] = ()
    same_node: bool = False
    """Whether every node of the miss must be among the ``nodes`` of the cause."""
    weight: float = 1.0
    """Ranks the sites of profiles that explain the same miss, after it is multiplied by ``size``."""
    size: Callable[[ev.CauseCase], float] | None = None
    shown_by: str = ""
    """The id prefix of the findings that show this cause best."""
    up_to: Bound | None = None


NEED_THE_API = ("calls", "reads", "creates", "containers", "cleanup", "refusals")
NEED_WORKERS = (
    *("containers-running", "containers-stable", "containers-stopped", "containers-died", "containerd-answers"),
    *("containers-noticed", "containers-replaced", "exit-states", "start-failures", "side-effects"),
    *("start-p99", "load-held", "replicas-missing", "replicas-restored", "workers-back", "worker-spread"),
    *("rollout", "capacity", "no-leftover", "left-on-hosts", "leaked-containers", "leaked-records", "failed-records"),
)
_WAIT_FOR_COMMITS = (
    "write-latency-p50",
    "write-latency-p99",
    "creates",
    "containers",
    "failover",
    "rollout",
    "cleanup",
    "capacity",
)
_KEEP_RUNNING = ("containers-running", "load-held", "replicas-missing", "replicas-restored")
_TIMED_CALLS = ("calls", "reads", "creates", "cleanup")
_DELAYED = (ev.has(MATTER_OF_DEGREE), ev.was_only_late, ev.time_was_spent_there)
_RUNNING, _WAITING = (*_DELAYED, ev.in_state("running")), (*_DELAYED, ev.unless(ev.in_state("running")))
_OWN_MEMORY = (ev.same_kind_of_node, ev.unless(ev.peak_was_mapped))
_AS_SEEN = Bound("the number of containers that showed the defect", ev.times_seen)
_GIVEN_UP = Bound(
    "twice the number of running containers that Warren stopped, or three times if it stopped even more starting ones",
    ev.replacements_after_outage,
)

# These RPCs read the store as Warren's scheduler and heartbeats do.
_READS_OF_THE_SCHEDULER = ("GetNode", "ListNodes", "GetContainer", "ListContainers", "ListServices")

CAUSES = (
    Cause(FAULT, (CONNECTION_ERRORS,), same_node=True),
    # One miss as the cause of another, by its objective or its family.
    Cause("missed crash", (PHASE, UNDECIDED)),
    Cause("missed crash", NEED_THE_API, (ev.unless(ev.hit_only_workers),)),
    Cause("missed crash", NEED_WORKERS, (ev.hit_a_worker,)),
    Cause("missed crash", ("workers-kept",), same_node=True),
    Cause(START_CRASH, ("phase bring-up", "phase preflight", "phase round")),
    Cause("missed writes", (PHASE, UNDECIDED, "replies", "cleanup", "leaked-services")),
    Cause(
        "missed writes",
        (*_KEEP_RUNNING, "containers-stable", "containers-stopped", "side-effects"),
        (ev.counted(lambda run: run.invariants.creates_lost),),
    ),
    Cause("missed replies", ("calls", "reads"), (ev.has(TIMED_OUT), ev.enough_wrong_replies)),
    Cause(
        "missed replies",
        (RECORDS,),
        (ev.replies_were_wrong_about("image", "env", "replicas", "resources", "restart_policy"),),
    ),
    Cause(
        "missed replies",
        ("containers", "rollout", PHASE),
        (ev.replies_were_wrong_about("mode", "replicas", "service_id"),),
    ),
    Cause(
        "missed replies",
        ("refusals", "workers", "containers", PHASE),
        (ev.never_settled, ev.replies_were_wrong_from(*_READS_OF_THE_SCHEDULER)),
    ),
    Cause("missed replies", (PHASE,), (ev.replies_were_wrong_from("ListServices"),)),  # steps choose from that list
    Cause(
        "missed replies",
        ("refusals", "rollout", PHASE),
        (ev.replies_were_wrong_about("existence"), ev.replies_were_wrong_from("GetService")),
    ),
    Cause("missed refusals", ("workers", *NEED_WORKERS, "containers", PHASE), (ev.workers_were_refused,)),
    Cause("missed refusals", ("replies",), (ev.has(UNDECIDED),)),
    Cause("missed calls", ("reads",)),
    Cause("missed calls", NEED_THE_API, (ev.calls_went_unanswered,)),
    Cause("missed replicas-missing", ("containers",)),
    Cause("missed workers-kept", ("containers",)),
    Cause("missed containers-noticed", ("failed-records", "containers-running", "containers-died")),
    Cause(
        "missed side-effects",
        ("containers-stable", "containers-running", "containers-died"),
        (ev.steps_prompted_all_changes,),
    ),
    # A rollout sends no write while the containers are wrong.
    Cause(
        "missed containers",
        ("rollout",),
        (ev.has(PHASE), ev.unless(ev.counted(lambda run: run.scale.unconverged or run.rolling_update.unconverged))),
    ),
    Cause("missed containers", ("containers", "workers", "rollout"), (ev.never_settled,)),
    Cause("missed containers", NEED_THE_API, (ev.overloaded,)),
    Cause("missed containers-stable", (SYMPTOM, PHASE), (ev.load_was_multiplied,)),
    # Warren's known defects.
    Cause("defect placement", ("worker-spread",), up_to=Bound("all containers on one worker", lambda _case: 100.0)),
    Cause("defect orphans", ("leaked-containers",)),
    Cause("defect records", ("leaked-records", "leaked-database")),
    Cause("defect removed-nodes", ("no-leftover",), up_to=_AS_SEEN),
    Cause("defect stop-reports", ("failed-records",)),
    # Records that Warren never marked for shutdown stay with any worker.
    Cause(
        "defect stop-reports",
        ("leaked-records", "leaked-database"),
        (ev.unless(ev.counted(lambda run: run.settle.fates.untouched)),),
    ),
    Cause(
        "defect reply-size",
        (*_KEEP_RUNNING, "scale-converged", "update-finished", "start-p99", "capacity"),
        shown_by="not-running-",
    ),
    Cause(
        "defect reply-size",
        ("containers-running",),
        up_to=Bound("the containers of the workers that rejected a reply", ev.on_rejecting_workers),
    ),
    Cause("defect reconnect", (*_KEEP_RUNNING, "containers-stable", "workers-back")),
    Cause("defect forgotten-containers", ("leaked-containers",)),
    Cause("defect forgotten-containers", ("left-on-hosts",), up_to=_AS_SEEN),
    Cause(
        "defect rolling-update",
        ("update-available", "update-one-by-one"),
        up_to=Bound(
            "all replicas of the updated services",
            lambda case: case.measurements.rolling_update.before or 0,
            is_ceiling=True,
        ),
    ),
    Cause(
        "defect rolling-update",
        ("update-finished", "phase rolling_update"),
        (ev.few_got_the_old_image,),
        up_to=Bound(
            f"{ev.MAX_OLD_IMAGES} services that still run the old image. Most services must finish the update",
            lambda case: case.measurements.rolling_update.old_image or 0,
        ),
    ),
    Cause("defect data-folder", ("containers-running", "containers-stable"), shown_by="start-reason"),
    Cause("defect register-crash", ("crash",), (ev.crashed_at_registration,)),
    Cause("defect manager-join", ("phase bring-up",)),
    Cause("defect manager-restart", ("restart-state", "restart-time", "managers-agree"), shown_by="restart-failed"),
    Cause("defect manager-restart", ("crash",), (ev.exited_at_restart,)),
    Cause("defect manager-restart", (SYMPTOM, PHASE), (ev.exited_at_restart, ev.outage_was_imposed)),
    Cause("defect manager-outage", ("containers-stable", "containers-running", "containers-died"), up_to=_GIVEN_UP),
    Cause("defect failover", ("replicas-missing", "containers-stable", "containers-running"), up_to=_GIVEN_UP),
    Cause("defect failover", ("containers-died", "scale-converged", "phase scale")),
    # Slowness. It explains a wrong count only if something timed out.
    Cause(SLOW_MANAGER, (MATTER_OF_DEGREE,), _DELAYED),
    Cause(SLOW_HARDWARE, _WAIT_FOR_COMMITS, (ev.commits_were_slow, *_DELAYED)),
    Cause(SLOW_HARDWARE, ("failed-creations",), (ev.commits_were_slow, ev.counted(lambda run: run.create.ambiguous))),
    Cause(
        SLOW_HARDWARE,
        ("containers-stable", "side-effects", "workers-kept"),
        (ev.commits_were_slow, ev.heartbeats_were_late, ev.unless(ev.counted(lambda run: run.faults.count))),
    ),
    Cause(STATED_ERROR, (SYMPTOM,), (ev.names_the_family,)),
    Cause(STORED_PROFILE, (MATTER_OF_DEGREE,), (ev.names_the_family,)),
    # The sites in each kind of profile. A CPU profile shows running code better than the goroutines do. A call's own
    # wait ranks just above it, and a wait that only holds up the scheduler just below.
    Cause("profile cpu", (MATTER_OF_DEGREE,), (*_DELAYED, *_OWN_MEMORY, ev.used_cpu), size=ev.share_of_time),
    Cause("profile calls", _TIMED_CALLS, (*_WAITING, ev.same_rpc), weight=1.1, size=ev.share),
    Cause("profile calls", _TIMED_CALLS, (*_RUNNING, ev.same_rpc), weight=0.1, size=ev.share),
    Cause("profile calls", ("containers",), (*_WAITING, ev.holds_up_the_scheduler), weight=0.9, size=ev.share),
    Cause("profile scheduler", ("containers",), (*_WAITING, ev.unless(ev.in_state("blocked"))), size=ev.share),
    Cause("profile scheduler", ("containers",), _RUNNING, weight=0.2, size=ev.share),
    Cause(
        "profile scheduler",
        ("containers",),
        (*_WAITING, ev.missed("scheduler-latency"), ev.idle_between_passes),
        weight=0.3,
        size=ev.share,
    ),
    Cause("profile worker", ("containers",), _WAITING, size=ev.share_of_time),
    Cause("profile worker", ("containers",), _RUNNING, weight=0.1, size=ev.share_of_time),
    Cause("profile heap", (MATTER_OF_DEGREE,), _OWN_MEMORY, size=ev.share_of_largest_heap),
    Cause("profile goroutines", (MATTER_OF_DEGREE,), _OWN_MEMORY, size=ev.share),
    # Raft commits grow the mapped files, which no heap profile shows.
    Cause("profile calls", ("memory",), (ev.peak_was_mapped, ev.in_state("raft")), size=ev.share_of_time),
    Cause("profile scheduler", ("memory",), (ev.peak_was_mapped, ev.in_state("raft")), size=ev.share_of_time),
)
