# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Our tests against scipy's."""

import itertools
import random

import pytest

from ansible_collections.warren.load.plugins.module_utils.stats.shifts import (
    fisher,
    mean,
    student_critical_value,
    student_tail,
    welch,
)


@pytest.mark.parametrize("freedom", [1, 1.5, 3, 17.3, 200, 2000])
def test_students_distribution(freedom, stats):
    for value in (0, 0.01, 1, 1.73, -3, 30):
        assert student_tail(value, freedom) == pytest.approx(2 * stats.t.sf(abs(value), freedom), rel=1e-8)
    for alpha in (0.5, 0.05, 1e-5):
        assert student_critical_value(alpha, freedom) == pytest.approx(stats.t.isf(alpha / 2, freedom), rel=1e-6)


@pytest.mark.parametrize("seed", range(20))
def test_welch_and_the_mean(seed, stats):
    chance = random.Random(seed)
    base, new = ([chance.gauss(centre, centre) for _each in range(chance.randint(2, 30))] for centre in (1, 2))
    theirs = stats.ttest_ind(new, base, equal_var=False)
    assert welch(base, new).p == pytest.approx(theirs.pvalue)
    assert welch(base, new).interval(0.01) == pytest.approx(tuple(theirs.confidence_interval(0.99)), rel=1e-4)
    assert mean(base).interval(0.05) == pytest.approx(tuple(stats.ttest_1samp(base, 0).confidence_interval()), rel=1e-4)


def test_equal_values_are_certain_only_without_a_least_spread():
    assert (welch([1, 1], [1, 1]).p, welch([1, 1], [2, 2]).p) == (1, 0)
    assert welch([1, 1], [2, 2], min_stdev=1).p > 0.4


def test_fisher(stats):
    for before, after in itertools.product(range(6), range(8)):
        theirs = stats.fisher_exact([[after, 7 - after], [before, 5 - before]], alternative="greater")
        assert fisher(before, 5, after, 7) == pytest.approx(theirs.pvalue)
