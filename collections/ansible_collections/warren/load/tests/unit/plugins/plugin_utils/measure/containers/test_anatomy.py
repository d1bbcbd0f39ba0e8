# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.warren.load.plugins.plugin_utils.measure.containers.anatomy import STEPS, anatomy
from ansible_collections.warren.load.tests.support.json_arguments import taking_json

HOLLOW = ["simulator", "hollow"]


def measured(process=None, total=7.0, **waited):
    found = {
        "create": {"service_time": {"mean": {"value": 4.0}}},
        "await": {
            "settled": True,
            "scheduling_latency": {"mean": {"value": 2.5}},
            "create_to_running": {"mean": {"value": total}},
            "create_to_running_resolution": {"value": 1.0},
            "scheduler": {"placing": {"value": 0.3}},
            **waited,
        },
    }
    return found | ({"containers": {"create_to_process": {"mean": {"value": process}}}} if process else {})


def steps(measurements, run=None, **environment):
    return {
        row["step"]: (row["low"], row["high"]) for row in taking_json(anatomy)(measurements, run or {}, environment)
    }


def test_what_was_measured_is_a_value_and_the_rest_has_bounds():
    found = steps(measured(), HOLLOW)
    assert list(found) == list(STEPS)
    assert found["commit"] == (0.004, 0.004)
    assert found["scheduler tick"] == pytest.approx((2.196, 2.2))
    assert found["assignment"] == (0.3, 0.3)
    assert found["start"] == (None, None)  # hollow workers start nothing
    # 4.5 s for a poll of 3 s at most, a heartbeat of 5 s at most, and a look that was up to 1 s late.
    assert found["worker poll"] == (0.0, 3.0)
    assert found["heartbeat"] == pytest.approx((0.496, 4.5))
    assert found["look"] == (0.0, 1.0)


@pytest.mark.parametrize("ahead", [0.0, 30.0])
def test_containerd_tells_when_a_process_began(ahead):
    found = steps(measured(process=6.5, total=9.0))
    assert found["start"] == pytest.approx((0.0, 4.0))  # a real worker may poll at any interval
    assert found["heartbeat"] == pytest.approx((1.5, 2.5))
    offset = {"value": ahead, "low": ahead - 0.2, "high": ahead + 0.2}
    hosts = [{"name": "worker-1", "clock_offset": offset}, {"name": "me", "clock_offset": {"value": 0.0}}]
    assert steps(measured(process=6.5, total=9.0), hosts=hosts, generator="me")["heartbeat"] == pytest.approx(
        (1.3, 2.7)
    )


def test_a_real_worker_that_nobody_watched_may_take_any_time_to_start():
    assert steps(measured(total=40.0))["start"] == pytest.approx((0.0, 37.5))


@pytest.mark.parametrize("waited", [{"settled": False}, {"unscheduled": 3}, {"impossible": 1}])
def test_what_could_not_be_seen_is_not_told(waited):
    found = steps(measured(**waited))
    assert found["commit"] == (0.004, 0.004)
    assert found["heartbeat"] == (None, None)
    assert (found["assignment"] == (None, None)) == (waited != {"settled": False})


def test_a_run_that_did_not_wait_has_none():
    assert taking_json(anatomy)({"create": measured()["create"]}, {}, {}) == []
    assert taking_json(anatomy)({}, {}, {}) == []
    assert taking_json(anatomy)(measured() | {"settle": {}}, {}, {}) == []


@given(st.floats(0, 100), st.floats(0.1, 10), st.floats(0.01, 20), st.booleans())
def test_the_truth_lies_within_the_bounds(start, resolution, factor, watched):
    """Whatever the parts are that the timers allow, each is within its bounds."""
    poll, heartbeat, look = 1.5 / factor, 2.5 / factor, resolution / 2
    process = 2.504 + poll + start
    found = measured(process if watched else None, process + heartbeat + look)
    found["await"]["create_to_running_resolution"] = {"value": resolution}
    bounds = steps(found, clock_factor=factor)
    for step, truth in (("worker poll", poll), ("start", start), ("heartbeat", heartbeat), ("look", look)):
        low, high = bounds[step]
        assert low - 1e-5 <= truth <= high + 1e-5


def test_steps_stand_beside_their_timers():
    timers = {row["step"]: row["timer"] for row in taking_json(anatomy)(measured(), HOLLOW, {}) if row["timer"]}
    assert timers == {"worker poll": 3, "heartbeat": 5, "look": 1}
    probed = measured() | {"latency": {"probes": {"scheduler_period": {"value": 20.0}}}}
    assert taking_json(anatomy)(probed, HOLLOW, {})[STEPS.index("scheduler tick")]["timer"] == 20
