# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import itertools
import random

from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.warren.load.plugins.module_utils.judge.measurement_paths import nameable
from ansible_collections.warren.load.plugins.module_utils.stats import summaries


def test_shape():
    result = summaries.summary([3.0, 1.0, 2.0], "ms")
    assert result["p50"] == {"value": 2.0, "unit": "ms", "low": None, "high": None, "n": 3}
    assert result["max"] == {"value": 3.0, "unit": "ms", "low": None, "high": None, "n": 3}
    assert result["mean"]["value"] == 2.0
    assert "mean" not in summaries.summary([1.0], "s", mean=False)


def test_every_statistic_that_an_objective_may_name_is_measured():
    result = summaries.summary(map(float, range(1, 2001)), "ms")
    assert set(result) == set(nameable().of["latency"].of["response_time"].of)
    assert [result[name]["value"] for name in ("min", "p90", "p999")] == [1, 1800, 1998]


def test_a_percentile_without_a_bound_names_its_largest_sample():
    burst = summaries.summary([1.0] * 500 + [float(value) for value in range(20, 35)] + [1.0] * 485, "ms")["p99"]
    assert burst["high"] is None
    assert burst["largest"] == 34.0
    assert "largest" not in summaries.summary([1.0] * 1000, "ms")["p99"]
    assert "largest" not in summaries.summary([float(value) for value in range(300)], "ms")["p99"]  # too few


def test_a_rate_has_no_more_digits_than_its_interval_carries():
    """692.05 services a second were 72 ms of work."""
    source = random.Random(3)
    moments = list(itertools.accumulate(source.expovariate(692) for _service in range(50)))
    rate = summaries.rate_number(moments, 0.0, "1/s")
    assert rate["high"] - rate["low"] > 100
    assert rate["value"] % 10 == rate["low"] % 10 == rate["high"] % 10 == 0


def test_nothing_measured_is_said_and_not_zero():
    result = summaries.summary([], "ms")
    assert {(entry["value"], entry["n"]) for entry in result.values()} == {(None, 0)}


@given(st.lists(st.floats(0, 1e6), min_size=1, max_size=500))
def test_bounds_enclose_values_and_percentiles_rise(values):
    result = summaries.summary(values, "ms")
    for entry in result.values():
        assert entry["low"] is None or entry["low"] <= entry["value"]
        assert entry["high"] is None or entry["high"] >= entry["value"]
    assert result["p50"]["value"] <= result["p95"]["value"] <= result["p99"]["value"] <= result["max"]["value"]


def test_a_wide_interval_rounds_no_rate_to_zero(monkeypatch):
    monkeypatch.setattr(summaries, "mean_interval", lambda _gaps: (0.25, 1 / 28000, 1 / 0.3))
    rate = summaries.rate_number([0.25, 0.5], 0.0, "1/s")
    assert (rate["low"], rate["value"], rate["high"]) == (0.3, 4, 28000)


def test_moments_that_coincide_give_no_negative_rate():
    """All replies that came during one stall of the generator have the same moment, once the stall is subtracted."""
    gaps = [0.0, 0.001, 0.002, 0.0, 0.0, 0.001, 0.5, 0.0, 0.001, 0.0, 0.002, 0.001, 0.0, 0.001, 0.0, 0.0]
    rate = summaries.rate_number(list(itertools.accumulate(gaps)), 0.0, "1/s")
    assert 0 < rate["low"] < rate["value"] < rate["high"]
