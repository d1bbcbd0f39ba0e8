# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Change points, and their statistics against SciPy's."""

from __future__ import annotations

import random

import numpy as np
import pytest

from ansible_collections.warren.load.plugins.module_utils.stats.change_points import (
    MIN_SIDE_LENGTH,
    change_points,
    min_series_length,
    rank_p_value,
    split_p_value,
    variance_explained,
)

ALPHA = 0.05 / 12


def series(*levels, noise=0.05, seed=1):
    """Values around each level of (length, level)."""
    pick = random.Random(seed)
    return [level * pick.gauss(1, noise) for length, level in levels for _each in range(length)]


def places(values, suspects=()):
    return [change.at for change in change_points(values, ALPHA, suspects)]


def test_the_share_of_each_split_is_students_t(stats):
    values = series((12, 1), (9, 1.1))
    shares = variance_explained(values)
    assert list(shares) == list(range(3, 19))
    for split, share in shares.items():
        assert share * 19 / (1 - share) == pytest.approx(stats.ttest_ind(values[:split], values[split:])[0] ** 2)


@pytest.mark.parametrize("t", [2.0, 5.0, 20.0])
def test_the_chance_of_a_single_split_is_students(t, stats):
    assert split_p_value(t * t / (t * t + 4), 2 * MIN_SIDE_LENGTH) == pytest.approx(2 * stats.t.sf(t, 4), rel=1e-3)


@pytest.mark.slow
@pytest.mark.parametrize("n", [12, 40])
def test_the_chance_of_the_best_split_is_a_close_upper_bound(n, stats):
    values = np.random.default_rng(1).normal(size=(20_000, n))
    best = np.max([stats.ttest_ind(values[:, :k], values[:, k:], axis=1)[0] ** 2 for k in range(3, n - 2)], axis=0)
    square = float(np.quantile(best, 0.98))
    assert 0.018 < split_p_value(square / (square + n - 2), n) < 0.03


@pytest.mark.parametrize(("few", "many", "level"), [(3, 37, 2), (8, 8, 1.05), (20, 20, 0.95), (5, 300, 1.1), (9, 9, 1)])
def test_the_rank_test_is_mann_and_whitneys(few, many, level, stats):
    first, second = series((few, level)), series((many, 1), seed=2)
    assert rank_p_value(first, second) == pytest.approx(stats.mannwhitneyu(first, second, method="exact")[1])


def test_the_rank_test_of_many_values_is_the_normal_approximation(stats):
    first, second = series((100, 1.03)), series((200, 1), seed=2)
    assert rank_p_value(first, second) == pytest.approx(stats.mannwhitneyu(first, second, method="asymptotic")[1])


def test_ties_are_no_evidence():
    assert rank_p_value([5] * 10, [5] * 10) == 1


@pytest.mark.parametrize(
    ("levels", "expected"),
    [
        ([(20, 1), (20, 1.5)], [20]),
        ([(37, 1), (3, 2)], [37]),
        ([(38, 1), (2, 2)], []),
        ([(20, 1), (2, 5), (20, 1)], []),
        ([(90, 1), (10, 1.5), (100, 1)], [90, 100]),
        ([(15, 1), (15, 100), (15, 150), (15, 1)], [15, 30, 45]),
    ],
)
def test_steps_are_found_and_outliers_are_not(levels, expected):
    assert places(series(*levels)) == expected


def test_the_levels_are_medians():
    (change,) = change_points([2.0] * 9 + [50.0] + [2.0] * 10 + [3.0] * 20, ALPHA)
    assert change == (20, 20, 20, 2.0, 3.0)


def test_a_constant_and_a_tiny_step_have_no_change():
    assert places([0.1] * 40) == places(series((50, 1), (50, 1.01), noise=0.001)) == []


def test_fewest_is_the_length_from_which_on_a_step_is_found():
    n = min_series_length(ALPHA)
    values = series((n // 2, 1), (n - n // 2, 3))
    assert (places(values), places(values[:-1])) == ([n // 2], [])


def test_a_suspect_gets_the_change_only_if_the_values_allow_it():
    values = series((20, 1), (20, 1.12), seed=3)
    (change,) = change_points(values, ALPHA)
    other = change.earliest if change.earliest != change.at else change.latest
    assert other != change.at
    assert (places(values, {other}), places(values, {5})) == ([other], [change.at])
    assert places(series((40, 1)), {20}) == []


def test_a_step_of_10_percent_is_found_and_its_range_holds_it():
    found = [change_points(series((20, 1), (20, 1.1), seed=seed), ALPHA) for seed in range(200)]
    assert sum(map(bool, found)) >= 180
    assert sum(any(point.earliest <= 20 <= point.latest for point in changes) for changes in found) >= 180


@pytest.mark.parametrize(
    "noise",
    [
        lambda pick: pick.gauss(1, 0.05),
        lambda pick: pick.gauss(1, 0.03) * pick.choice((1, 1, 1, 1.5)),
        lambda pick: pick.choice((9, 10)),
    ],
    ids=["normal", "two modes", "a count"],
)
def test_flat_series_rarely_have_a_change(noise):
    pick = random.Random(1)
    assert sum(bool(change_points([noise(pick) for _each in range(40)], 0.05)) for _each in range(500)) <= 25
