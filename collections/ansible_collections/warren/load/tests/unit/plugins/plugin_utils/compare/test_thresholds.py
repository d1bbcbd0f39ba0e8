# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The option `threshold`, and the value of it that a red comparison offers."""

from __future__ import annotations

import random

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.compare import gate, passing_threshold
from ansible_collections.warren.load.plugins.plugin_utils.compare.changes import compute_changes
from ansible_collections.warren.load.plugins.plugin_utils.compare.compared_measures import CATALOG
from ansible_collections.warren.load.plugins.plugin_utils.compare.sets import RunSet
from ansible_collections.warren.load.plugins.plugin_utils.compare.thresholds import Threshold, parse
from ansible_collections.warren.load.plugins.plugin_utils.results.results_error import ResultsError

MEASURES = {measure.id: measure for measure in CATALOG}


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        *((given, Threshold()) for given in (None, "", 5)),
        *((given, Threshold(10)) for given in (10, "10%", " 10 % ")),
        *(
            (given, Threshold(5, {"delete-p50": 20}))
            for given in ("delete-p50:20", "delete-p50=20%", {"delete-p50": 20})
        ),
        *(
            (given, Threshold(7.5, {"delete-p50": 2000, "manager-cpu": 2}))
            for given in ("7.5,delete-p50:2000, manager-cpu: 2", [7.5, {"delete-p50": 2000}, "manager-cpu:2"])
        ),
    ],
)
def test_a_threshold_as_people_write_it(given, expected):
    assert parse(given) == parse(str(expected)) == expected


@pytest.mark.parametrize(
    "given", ["0.05", "-5", "five", "nan", "5 ms", True, 2000, "delete-p50", "delete-p50:", "5,delete-p50:0.1"]
)
def test_a_wrong_percentage(given):
    with pytest.raises(ResultsError, match=r"^threshold has .*: give a percentage from 0.5 to "):
        parse(given)


@pytest.mark.parametrize("given", ["7,5", "delete-p50:9,delete-p50:20"])
def test_two_values_for_one_measurement(given):
    with pytest.raises(ResultsError, match=r"^threshold has two values for .*: keep one\.$"):
        parse(given)


@pytest.mark.parametrize(
    ("name", "remedy"),
    [
        *((name, "did you mean delete-p50?") for name in ("Delete p50", "delete_p50", "delet-p50", "delete")),
        ("manager-cpu-x", "such as delete-p50."),
        ("speed", "such as delete-p50."),
    ],
)
def test_an_unknown_name_gets_a_suggestion(name, remedy):
    with pytest.raises(ResultsError) as refusal:
        parse(f"{name}:20").check_names()
    assert str(refusal.value).startswith(f"threshold names {name!r}, which is no measurement: ")
    assert str(refusal.value).endswith(remedy)


@pytest.mark.parametrize(
    ("given", "name", "factor", "tolerance"),
    [
        ("delete-p50:20", "create-p50", 1, 5),
        ("delete-p50:20", "delete-p50", 1, 20),
        ("delete-p50:20", "delete-p50", 10, 50),
        ("delete-p50:70", "delete-p50", 10, 70),
        ("manager-cpu:2", "manager-cpu", 4, 8),
        ("api-latency-p99:20", "api-latency-p99", 1, 20),
    ],
)
def test_the_tolerance_of_a_measurement(given, name, factor, tolerance):
    assert parse(given).of(MEASURES[name], factor) == tolerance


@pytest.mark.parametrize(
    ("given", "factor", "verdict", "accepted"),
    [
        ("delete-p50:20", 1.1, "no change", True),
        ("delete-p50:20", 1.3, "slower", False),
        ("delete-p50:20", 1.0, "no change", False),
        ("delete-p50:20", 0.9, "faster", False),
        ("create-p50:20", 1.1, "slower", False),
        ("delete-p50:2", 1.04, "slower", False),
    ],
)
def test_a_tolerance_accepts_only_that_loss_and_hides_no_gain(given, factor, verdict, accepted):
    base, new = ({MEASURES["delete-p50"]: [value] * 6} for value in (2.0, 2.0 * factor))
    (change,) = compute_changes(base, new, parse(given))
    assert (change.verdict, change.accepted) == (verdict, accepted)


class Runs(RunSet):
    """Runs that have nothing but values."""

    def __init__(self, values):
        super().__init__()
        self.values = lambda: values


def test_the_offered_threshold_passes_and_names_nothing_needless():
    chance, offers = random.Random(1), 0
    names = ("api-latency-p50", "api-latency-p99", "delete-p50", "manager-cpu", "cpu-per-call", "highest-rate")

    def values(factor, noise):
        return [factor * chance.lognormvariate(0, noise) for _run in range(6)]

    for _case in range(100):
        noises = {MEASURES[name]: chance.choice((0.01, 0.01, 0.3)) for name in names}
        base = Runs({measure: values(1, noise) for measure, noise in noises.items()})
        new = Runs({measure: values(chance.choice((0.5, 1, 1, 1.1, 30)), noise) for measure, noise in noises.items()})
        offer = parse(str(passing_threshold.find(base, new, [], Threshold())))
        assert gate.decide(base, new, offer).green
        for name in offer.named:
            without = {other: percent for other, percent in offer.named.items() if other != name}
            assert not gate.decide(base, new, Threshold(named=without)).green
        offers += bool(offer.named)
    assert offers > 80


def test_no_threshold_makes_one_run_enough():
    runs = Runs({MEASURES["api-latency-p50"]: [1.0]})
    assert passing_threshold.find(runs, runs, [], Threshold()) is None
