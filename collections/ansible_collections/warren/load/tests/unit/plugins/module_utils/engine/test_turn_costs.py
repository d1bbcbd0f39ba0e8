# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.engine import turn_costs
from ansible_collections.warren.load.plugins.module_utils.engine.recording import Recording
from ansible_collections.warren.load.plugins.module_utils.engine.turns import SendTimes, alternating_offsets

OFFSETS = alternating_offsets(100, 2000, 1)
SLOTS = SendTimes(0.0, OFFSETS[::2], OFFSETS[1::2])


def simulate(call, bursts=(), *, blocking=False):
    """Return the CPU readings and the calls of a manager that needs ``call`` seconds per call.

    The manager uses another full core during each (begin, end) of ``bursts``. If ``blocking``, calls wait for its end.
    """
    recording = Recording()
    for index, due in enumerate(SLOTS.own):
        served = next((end for begin, end in bursts if blocking and begin <= due < end), due)
        recording.add(index, due, due, served + call)

    def used(moment):
        answered = sum(done <= moment for done in recording.done)
        return answered * call + sum(min(end - begin, max(0.0, moment - begin)) for begin, end in bursts)

    return [(moment, used(moment)) for moment in (offset - turn_costs.READ_LEAD_TIME for offset in OFFSETS)], recording


def bursts_at(offsets, *indexes):
    return [(offsets[index], offsets[index] + 0.1) for index in indexes]


@pytest.mark.parametrize(("call", "burst"), [(0.001, 0.1), (0.001, 0.5), (0.002, 0.1)])
def test_background_work_and_calls_do_not_count_for_each_other(call, burst):
    found = turn_costs.cpu_costs(*simulate(call, [(begin, begin + burst) for begin in (2, 7, 12, 17)]))
    assert found["cpu_per_call"]["value"] == pytest.approx(1e3 * call, rel=0.02)
    assert found["background_cpu"]["value"] == pytest.approx(100 * burst / 5, rel=0.08)


def test_background_work_that_delays_calls_is_not_charged_to_them():
    found = turn_costs.cpu_costs(*simulate(0.0005, bursts_at(SLOTS.other, 200, 700, 1200, 1700), blocking=True))
    assert found["cpu_per_call"]["value"] == pytest.approx(0.5, rel=0.02)
    assert found["background_cpu"]["value"] == pytest.approx(2.0, rel=0.02)


def test_one_burst_within_a_call_is_not_charged_to_the_calls():
    bursts = bursts_at(SLOTS.other, 200, 700, 1700) + bursts_at(SLOTS.own, 1200)
    found = turn_costs.cpu_costs(*simulate(0.0005, bursts, blocking=True))
    assert found["cpu_per_call"]["value"] == pytest.approx(0.5, rel=0.02)
    assert found["background_cpu"]["value"] == pytest.approx(2.0, rel=0.02)


def test_all_but_one_of_several_expensive_calls_are_charged_to_the_calls():
    found = turn_costs.cpu_costs(*simulate(0.0005, bursts_at(SLOTS.own, 200, 700, 1200, 1700), blocking=True))
    assert found["cpu_per_call"]["value"] == pytest.approx(0.65, rel=0.02)
    assert found["background_cpu"]["value"] == pytest.approx(0.5, rel=0.02)


def test_steady_background_work_is_subtracted():
    readings, recording = simulate(0.001)
    found = turn_costs.cpu_costs([(moment, used + 0.4 * moment) for moment, used in readings], recording)
    assert found["cpu_per_call"]["value"] == pytest.approx(1.0, rel=0.02)
    assert found["background_cpu"]["value"] == pytest.approx(40, rel=0.02)


def test_costs_are_unknown_without_readings_or_quiet_time():
    readings, recording = simulate(0.02, bursts_at(SLOTS.other, 200, 700))
    for given in (readings, []):
        assert [one["value"] for one in turn_costs.cpu_costs(given, recording).values()] == [None, None]


@pytest.mark.parametrize(("call", "percent"), [(0.003, 0), (0.005, 50), (0.007, 100)])
def test_calls_that_outlast_their_turn_are_counted(call, percent):
    assert turn_costs.overlap_percent(SLOTS, simulate(call)[1])["value"] == pytest.approx(percent, abs=5)
