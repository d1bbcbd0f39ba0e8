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


def simulate(call, burst):
    """Return the readings and calls of a manager that needs ``call`` s a call, and ``burst`` s every 5 s."""
    recording = Recording()
    for index, due in enumerate(SLOTS.own):
        recording.add(index, due, due, due + call)

    def used(moment):
        answered = sum(done <= moment for done in recording.done)
        return answered * call + sum(min(burst, max(0.0, moment - begin)) for begin in (2, 7, 12, 17))

    return [(moment, used(moment)) for moment in (offset - turn_costs.READ_LEAD_TIME for offset in OFFSETS)], recording


@pytest.mark.parametrize(("call", "burst"), [(0.001, 0.1), (0.001, 0.5), (0.002, 0.1)])
def test_background_work_and_calls_do_not_count_for_each_other(call, burst):
    found = turn_costs.cpu_costs(*simulate(call, burst))
    assert found["cpu_per_call"]["value"] == pytest.approx(1e3 * call, rel=0.02)
    assert found["background_cpu"]["value"] == pytest.approx(100 * burst / 5, rel=0.08)


def simulate_blocking(call, holds):
    """Like simulate(), but the manager uses a full core and answers no call during each (begin, end) of ``holds``."""
    recording = Recording()
    for index, due in enumerate(SLOTS.own):
        served = next((end for begin, end in holds if begin <= due < end), due)
        recording.add(index, due, due, served + call)

    def used(moment):
        answered = sum(done <= moment for done in recording.done)
        return answered * call + sum(min(end - begin, max(0.0, moment - begin)) for begin, end in holds)

    return [(moment, used(moment)) for moment in (offset - turn_costs.READ_LEAD_TIME for offset in OFFSETS)], recording


def test_background_work_that_delays_calls_is_not_charged_to_them():
    holds = [(SLOTS.other[index], SLOTS.other[index] + 0.1) for index in (200, 700, 1200, 1700)]
    found = turn_costs.cpu_costs(*simulate_blocking(0.0005, holds))
    assert found["cpu_per_call"]["value"] == pytest.approx(0.5, rel=0.02)
    assert found["background_cpu"]["value"] == pytest.approx(2.0, rel=0.02)


def test_a_few_expensive_calls_are_not_taken_for_background_work():
    holds = [(SLOTS.own[index], SLOTS.own[index] + 0.1) for index in (200, 700, 1200, 1700)]
    found = turn_costs.cpu_costs(*simulate_blocking(0.0005, holds))
    assert found["cpu_per_call"]["value"] == pytest.approx(0.7, rel=0.02)
    assert found["background_cpu"]["value"] == pytest.approx(0, abs=0.01)


def test_steady_background_work_is_subtracted():
    readings, recording = simulate(0.001, 0)
    found = turn_costs.cpu_costs([(moment, used + 0.4 * moment) for moment, used in readings], recording)
    assert found["cpu_per_call"]["value"] == pytest.approx(1.0, rel=0.02)
    assert found["background_cpu"]["value"] == pytest.approx(40, rel=0.02)


def test_costs_are_unknown_without_readings_or_quiet_time():
    readings, recording = simulate(0.02, 0.1)
    for given in (readings, []):
        assert [one["value"] for one in turn_costs.cpu_costs(given, recording).values()] == [None, None]


@pytest.mark.parametrize(("call", "percent"), [(0.003, 0), (0.005, 50), (0.007, 100)])
def test_calls_that_outlast_their_turn_are_counted(call, percent):
    assert turn_costs.overlap_percent(SLOTS, simulate(call, 0)[1])["value"] == pytest.approx(percent, abs=5)
