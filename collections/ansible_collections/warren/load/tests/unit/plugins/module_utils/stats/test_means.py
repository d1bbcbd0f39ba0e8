# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import math
import random
import statistics

import pytest

from ansible_collections.warren.load.plugins.module_utils.stats import summaries


def correlated(seed: int, n: int, memory: float) -> list[float]:
    seeded = random.Random(seed)
    value, values = 0.0, []
    for _sample in range(n):
        value = memory * value + seeded.gauss(0, 1)
        values.append(value)
    return values


@pytest.mark.slow
@pytest.mark.parametrize("memory", [0.0, 0.8])
def test_the_interval_covers_as_often_as_it_says(memory):
    covered = 0
    for seed in range(200):
        _mean, low, high = summaries.mean_interval(correlated(seed, 1000, memory))
        covered += low is None or low <= 0.0 <= high
    assert covered / 200 >= 0.93


@pytest.mark.slow
@pytest.mark.parametrize("memory", [0.0, 0.9])
def test_the_mean_of_positive_times_has_a_positive_interval_that_covers(memory):
    """Log-normal, as latencies are: a few large ones make the mean."""
    covered = 0
    for seed in range(200):
        values = [math.exp(value * math.sqrt(1 - memory**2)) for value in correlated(seed, 1000, memory)]
        mean, low, high = summaries.mean_interval(values)
        assert 0 < low < mean < high
        covered += low <= math.exp(0.5) <= high
    assert covered / 200 >= 0.93


def test_one_stall_among_fast_calls_gives_no_negative_time():
    """A mean latency of 17.8 ms came with an interval from -5.6 ms."""
    fast, stalled = [1.0 + index % 7 for index in range(980)], [1000.0 - 50 * index for index in range(20)]
    _mean, low, _high = summaries.mean_interval(fast + stalled)
    assert low is None or low > 0


def test_few_samples_get_no_interval():
    assert summaries.mean_interval([1.0, 2.0, 3.0]) == (2.0, None, None)
    with pytest.raises(ValueError, match="a mean needs"):
        summaries.mean_interval([])


def test_equal_samples_have_an_interval_of_no_width():
    assert summaries.mean_interval([4.0] * 10) == (4.0, 4.0, 4.0)


def test_the_margin_has_the_exact_quantile_of_students_t():
    values = [-1.0, 1.0] * 3
    _mean, _low, high = summaries.mean_interval(values)
    assert high / (statistics.stdev(values) / 6**0.5) == pytest.approx(2.570582, rel=1e-6)  # 5 degrees of freedom


def test_the_interval_of_independent_samples_is_student_s():
    values = [float(value) for value in random.Random(3).sample(range(1000), 20)]
    mean, low, high = summaries.mean_interval(values)
    # 2.093: Student's quantile for 19 degrees of freedom; the estimate of correlation may widen it a little.
    assert mean - low >= 0.8 * 2.09 * statistics.stdev(values) / 20**0.5
    assert high - mean >= 2.09 * statistics.stdev(values) / 20**0.5
