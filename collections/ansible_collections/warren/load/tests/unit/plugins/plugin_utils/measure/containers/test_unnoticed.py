# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge.judging import judge
from ansible_collections.warren.load.plugins.module_utils.judge.rows import load_rows
from ansible_collections.warren.load.plugins.plugin_utils.measure.containers.unnoticed import notice_metrics
from ansible_collections.warren.load.tests.support.json_arguments import taking_json
from ansible_collections.warren.load.tests.support.objectives import built_in_objectives

EXIT = 1000.0


def hollow(missed=()):
    return {"item": {"host": "h"}, "_exits": {"a": ("w1", EXIT)}, "_missed_heartbeats": {"w1": list(missed)}}


def real(start=900.0):
    return {"item": {"host": "h"}, "containerd": {"lives": [["a", start, EXIT, 137, False]]}}


def counts(sampler, running_for, *, ended=True, silences=(), uncertainty=0.0, speed_up=1.0):
    last = EXIT + running_for
    reported = {"containers": {"a": ("w1", last, last + 1 if ended else None)}, "silences": {"w1": list(silences)}}
    found = taking_json(notice_metrics)([sampler], reported, {"h": uncertainty}, speed_up)
    return found["noticed"], found["unnoticed"]


@pytest.mark.parametrize("sampler", [hollow(), real()], ids=["hollow", "real"])
@pytest.mark.parametrize(
    ("running_for", "ended", "expected"),
    [(29, True, (1, 0)), (31, True, (0, 1)), (31, False, (0, 1)), (29, False, (0, 0))],
)
def test_warren_gets_30_seconds(sampler, running_for, ended, expected):
    assert counts(sampler, running_for, ended=ended) == expected


def test_the_time_around_failed_heartbeats_does_not_count():
    missed = [EXIT + 5, EXIT + 10, EXIT + 15]  # they cover 20 s
    assert counts(hollow(missed), 49) == (1, 0)
    assert counts(hollow(missed), 51) == (0, 1)


def test_a_heartbeat_that_failed_before_the_exit_is_no_excuse():
    assert counts(hollow([EXIT - 6]), 31) == (0, 1)


def test_a_worker_that_a_fault_silenced_could_not_report():
    assert counts(real(), 500, ended=False, silences=[(EXIT + 10, None)]) == (0, 0)
    assert counts(real(), 500, ended=False, silences=[(EXIT + 10, EXIT + 100)]) == (0, 1)


def test_an_uncertain_clock_counts_for_warren():
    assert counts(real(), 31, uncertainty=2.0) == (1, 0)


def test_a_container_that_was_started_again_has_not_ended():
    assert counts(real(start=EXIT + 1), 500, ended=False) == (0, 0)


def test_a_faster_clock_shortens_the_time_down_to_5_seconds():
    assert counts(hollow(), 16, speed_up=2) == counts(hollow(), 6, speed_up=100) == (0, 1)
    assert counts(hollow(), 4, speed_up=100) == (1, 0)


def test_containers_of_others_are_ignored():
    assert taking_json(notice_metrics)([real()], {"containers": {}, "silences": {}}, {}) == {
        "noticed": 0,
        "unnoticed": 0,
    }


@pytest.mark.parametrize(("noticed", "unnoticed", "verdict"), [(0, 0, "not judged"), (3, 0, "pass"), (2, 1, "fail")])
def test_the_objective_passes_only_if_a_container_ended(noticed, unnoticed, verdict):
    measurements = {"containers": {"noticed": noticed, "unnoticed": unnoticed}}
    judgements = judge(measurements, {}, load_rows(built_in_objectives()), scale="small")["judgements"]
    assert next(row["verdict"] for row in judgements if row["id"] == "containers-noticed") == verdict
