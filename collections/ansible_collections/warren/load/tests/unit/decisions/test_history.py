# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The answer of history.yml."""

from __future__ import annotations

import copy
import dataclasses
import math
import random

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.comparing.measures import CATALOG
from ansible_collections.warren.load.plugins.plugin_utils.comparing.records import record
from ansible_collections.warren.load.plugins.plugin_utils.history.content import short_report
from ansible_collections.warren.load.plugins.plugin_utils.history.folder import read_runs
from ansible_collections.warren.load.plugins.plugin_utils.history.groups import group_runs
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import report_lines
from ansible_collections.warren.load.tests.support import stored_runs
from ansible_collections.warren.load.tests.support.decisions import recorded_runs

HISTORIES = 200
CORRELATION = 0.3


def test_three_failed_nights_that_are_100_times_as_slow(tmp_path):
    recorded = [run for side in recorded_runs() for run in side]
    for night in range(23):
        run = stored_runs.run(night, version="good" if night < 20 else "bad")
        run["measurements"] = copy.deepcopy(recorded[night % len(recorded)]["measurements"])
        if night >= 20:
            run["measurements"]["latency"]["response_time"]["p50"]["value"] *= 100
            run["judgement"].update(verdict="fail", green=False)
        stored_runs.store(tmp_path, run)
    runs = read_runs(tmp_path)
    found = group_runs(runs.records)
    text = " ".join(part for line in report_lines(short_report(runs, found)) for part, _style in line)
    assert found[0].changes or "fail" in text


@pytest.mark.slow
def test_weakly_correlated_noise_is_no_change_point():
    chance, template, alarms = random.Random(1), record(stored_runs.run(0)), 0
    fresh = math.sqrt(1 - CORRELATION**2)
    for _history in range(HISTORIES):
        noise, records = {measure: chance.gauss(0, 1) for measure in list(CATALOG)[:9]}, []
        for number in range(40):
            noise = {measure: CORRELATION * old + fresh * chance.gauss(0, 1) for measure, old in noise.items()}
            readings = {measure: math.exp(0.05 * value) for measure, value in noise.items()}
            records.append(dataclasses.replace(template, id=str(number), readings=readings))
        alarms += bool(group_runs(records)[0].changes)
    assert alarms <= 0.1 * HISTORIES
