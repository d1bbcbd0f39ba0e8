# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether retired containers have stopped, by what their hosts saw."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.judge import judging, rows
from ansible_collections.warren.load.plugins.module_utils.records.measurements.tree import Measurements
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.measure.containers.stops import (
    retired_metrics,
    with_deferred_stops,
)
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.tests.support.clocks import converted
from ansible_collections.warren.load.tests.support.json_arguments import taking_json
from ansible_collections.warren.load.tests.support.searches import objectives

RETIRED = {"c": {"node": "worker-1", "service": "web", "wanted_until": 90.0, "since": 100.0, "due": 130.0}}


def hollow(end):
    return {"item": {"host": "edge"}, "_stops": {"c": end}}


def real(end, start=50.0, **gaps):
    lives = [["c", start, end, None, False], ["wanted", 50.0, None, None, False]]
    return {"item": {"host": "edge"}, "containerd": {"since": 0.0, "until": None, "silent": [], "lives": lives, **gaps}}


@pytest.mark.parametrize("host", [hollow, real])
@pytest.mark.parametrize(
    ("end", "ahead", "late"), [(113, 0, 0), (None, 0, 1), (140, 0, 1), (140, 27, 0), (113, -27, 1)]
)
def test_a_container_must_have_stopped_when_it_is_due(host, end, ahead, late):
    found = taking_json(retired_metrics)(RETIRED, [converted(host(end), ahead)], {}, {"edge": 0.1})
    assert (found["observed"], found["not_stopped"]) == (1, late)


@pytest.mark.parametrize(
    ("samplers", "worker"),
    [
        ([], {}),
        ([{"item": {"host": "edge"}}], {}),
        ([real(None, until=110.0)], {}),
        ([real(None, silent=[[105.0, 120.0, "it hangs"]])], {}),
        ([real(None, unreadable=[{"count": 1, "source": "ctr events"}])], {}),
    ],
)
def test_nothing_is_said_without_observation(samplers, worker):
    resources = {"workers": [{"host": "edge", "ended": False, "restarts": 0, **worker}]}
    assert taking_json(retired_metrics)(RETIRED, samplers, resources, {}) == {}


@pytest.mark.parametrize(("end", "late"), [(None, 1), (113, 0)])
@pytest.mark.parametrize(
    ("start", "worker", "defect"),
    [
        (95.0, {}, "early-stops"),
        (50.0, {"restarts": 1}, "forgotten-containers"),
        (50.0, {"ended": True}, "forgotten-containers"),
    ],
)
def test_an_exempt_container_counts_for_its_known_defect(start, worker, defect, end, late):
    resources = {"workers": [{"host": "edge", "ended": False, "restarts": 0, **worker}]}
    found = taking_json(retired_metrics)(RETIRED, [real(end, start)], resources, {})
    assert found == {"exempt": {defect: {"observed": 1, "not_stopped": late}}}


@pytest.mark.parametrize(
    ("samplers", "verdict"), [([hollow(None)], "fail"), ([hollow(103)], "pass"), ([], "not judged")]
)
def test_the_objective(small, samplers, verdict):
    measured = load(
        Measurements, small["measurements"] | {"retired": taking_json(retired_metrics)(RETIRED, samplers, {}, {})}
    )
    own = rows.load_rows([row for row in objectives() if row["id"] in ("containers-stopped", "manager-memory")])
    judgement = judging.judge(measured, small["audit"], own, scale="small", marks=["hollow"])
    assert (judgement["judgements"][-1]["verdict"], judgement["green"]) == (verdict, verdict != "fail")
    findings = assemble(small | {"measurements": measured, "judgement": judgement})["findings"]
    told = [finding["because"] for finding in findings if finding["id"] == "containers-not-stopped"]
    assert told == (["For example, c of web on worker-1."] if verdict == "fail" else [])


@pytest.mark.parametrize(
    ("cleanup", "expected"),
    [
        ({"_retired": RETIRED, "_unreported": {"at": 131.0, "ids": ["c", "other"]}}, (1, 41.0)),
        ({"_retired": RETIRED, "_unreported": {"at": 131.0, "ids": []}}, (0, 41.0)),
        ({"_retired": {"other": RETIRED["c"]}, "_unreported": {"at": 131.0, "ids": []}}, (None, None)),
        ({"_retired": RETIRED, "_unreported": None}, (None, None)),
    ],
)
def test_the_cleanup_counts_the_stops_that_a_rollout_did_not_wait_for(cleanup, expected):
    down = {"_stopping": ["c"], "measurements": {"started": 90.0, "not_stopped": None}}
    step = taking_json(with_deferred_stops)({"down": down, "cleanup": cleanup})["down"]["measurements"]
    assert (step["not_stopped"], step.get("stops_checked")) == expected
