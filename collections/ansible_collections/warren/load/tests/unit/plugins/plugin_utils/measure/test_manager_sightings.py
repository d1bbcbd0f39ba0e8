# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the reproducers of the managers' defects answer."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import ABSENT, NOT_TESTED, SEEN
from ansible_collections.warren.load.plugins.module_utils.judge.causes import Causes
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.measure.defects import observe
from ansible_collections.warren.load.tests.support.panics import CRASH


def starts(panics, races):
    return {"manager_starts": {"attempts": 10, "known_panics": panics, "races": races}}


def registered(*, ended, unanswered="", sent=6):
    step = {"manager": "m1", "sent": sent, "accepted": 0, "unanswered": unanswered, "finished": not unanswered}
    resources = {"ended": {"value": int(bool(ended))}, "managers": [{"name": "m1", "kind": "manager", "ended": ended}]}
    return {"bare_nodes": step, "resources": {} if ended is None else resources}


def reconnected(attempts, longest_wait, *, ended=False):
    step = {"worker": "w1", "attempts": attempts, "longest_wait": longest_wait, "duration": 90.0}
    return {"reconnects": step, "resources": {"workers": [{"name": "w1", "kind": "worker", "ended": ended}]}}


def fault(kind, held, *, down=0, ready_end=2, leader=None, crash=None, snapshot=True):
    proof = {"started": kind == "restart", "crash": crash, "snapshot": snapshot}
    row = {"kind": kind, "target": "m1", "start": 100.0, "end": held and 100 + held, "evidence": proof}
    return {
        "faults": {"count": 1, "faults": [row]},
        "failover": {"was": "m1", "leader": leader, "imposed": not leader, "recovered": True},
        "loss": {"workers": 2, "down": down, "ready_end": ready_end, "detection": {"low": 30.0}, "bystanders": 0},
        "recovery": {
            "expected": 6,
            "ended": 200.0,
            "back": dict.fromkeys(("w1", "w2"), 190.0 if ready_end else None),
            "restarts": [{"manager": "m1", "result": "served"}],
        },
    }


def worker_lost(detected):
    loss = {"workers": 2, "down": int(detected is not None), "detection": {"low": detected}}
    return {
        "faults": {"count": 1, "faults": [{"kind": "kill", "target": "w1", "start": 300.0, "end": None}]},
        "loss": loss,
        "recovery": {},
    }


def in_turn(*episodes, **more):
    steps = {}
    for number, episode in enumerate(episodes):
        recovery = f"f{number}-recovery"
        steps[f"f{number}"] = episode | {"rows": [], "recovery_step": recovery, "probe_step": f"f{number}-probe"}
        steps[recovery] = episode["recovery"]
    return episodes[-1] | {"steps": steps} | more


CUT, PAUSE, RESTART = fault("cut", 45), fault("pause", 75), fault("restart", 1)
STALL, KILL = fault("pause", 5, leader="m2"), fault("kill", None, leader="m3")
SCALED = {"unconverged": 0}


@pytest.mark.parametrize(
    ("defect", "measurements", "expected"),
    [
        ("start-panic", starts(1, 0), SEEN),
        ("start-panic", starts(0, 2), ABSENT),
        ("start-panic", starts(0, 1), NOT_TESTED),
        ("register-crash", registered(ended=True, unanswered="RegisterNode"), SEEN),
        ("register-crash", registered(ended=False), ABSENT),
        ("register-crash", registered(ended=False, unanswered="RegisterNode"), NOT_TESTED),
        ("register-crash", registered(ended=True), NOT_TESTED),
        ("register-crash", registered(ended=None), NOT_TESTED),
        ("register-crash", registered(ended=True, unanswered="RegisterNode", sent=0), NOT_TESTED),
        ("reconnect", reconnected(7, 20.0), SEEN),
        ("reconnect", reconnected(30, 3.0), ABSENT),
        ("reconnect", reconnected(3, 20.0, ended=True), NOT_TESTED),
        ("reconnect", reconnected(0, 20.0), NOT_TESTED),
        ("manager-restart", in_turn(RESTART, RESTART), ABSENT),
        ("manager-restart", in_turn(RESTART), NOT_TESTED),
        ("manager-restart", in_turn(RESTART, fault("restart", 1, crash=CRASH)), SEEN),
        ("manager-outage", in_turn(CUT, PAUSE, worker_lost(39.0)), ABSENT),
        ("manager-outage", in_turn(CUT, PAUSE, worker_lost(55.0)), NOT_TESTED),
        ("manager-outage", in_turn(CUT, PAUSE, worker_lost(None)), NOT_TESTED),
        ("manager-outage", in_turn(CUT, fault("pause", 75, down=None), worker_lost(39.0)), NOT_TESTED),
        ("manager-outage", in_turn(CUT, worker_lost(39.0)), NOT_TESTED),
        ("manager-restart", in_turn(*[fault("restart", 1, snapshot=False)] * 2), NOT_TESTED),
        ("manager-outage", in_turn(CUT, fault("pause", 75, down=2)), SEEN),
        ("failover", in_turn(STALL, KILL, scale=SCALED), ABSENT),
        ("failover", in_turn(STALL, KILL, scale={"unconverged": 2}), NOT_TESTED),
        ("failover", in_turn(STALL, KILL), NOT_TESTED),
        ("failover", in_turn(fault("pause", 5), KILL, scale=SCALED), NOT_TESTED),
        ("failover", in_turn(STALL, fault("kill", None, ready_end=0, leader="m3")), SEEN),
        ("failover", in_turn(fault("pause", 5, ready_end=0, leader="m2")), SEEN),
    ],
)
def test_the_answer_of_a_reproducer(defect, measurements, expected):
    assert observe(load(Measurements, measurements), {"reproduces": defect}, ())[defect].state == expected


@pytest.mark.parametrize(("in_cut", "in_pause", "down"), [(0, 0, 0), (2, 1, 2), (0, 1, 1)])
def test_two_outages_count_each_worker_once(in_cut, in_pause, down):
    outages = fault("cut", 45, down=in_cut), fault("pause", 75, down=in_pause)
    measurements = load(Measurements, in_turn(*outages, worker_lost(30.0)))
    row = observe(measurements, {"reproduces": "manager-outage"}, ())["manager-outage"]
    assert row.note == f"{down} of 2 workers went down"


def test_no_ordinary_run_rules_out_the_panic():
    assert observe(load(Measurements, starts(0, 0)), {}, ())["start-panic"].state == NOT_TESTED


@pytest.mark.parametrize(("crashed", "explained"), [(["m1"], True), (["m1", "w1"], False)])
def test_the_registration_explains_only_the_crash_of_its_manager(crashed, explained):
    causes = Causes({"bare_nodes": {"manager": "m1"}, "resources": {"crashed_nodes": crashed}})
    assert causes.explains("defect register-crash", {"id": "process-stability", "family": "crash"}) == explained
