# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""A small part of the cases of tests/confusion, with fixed seeds; `make confusion` runs all of it."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.tests.confusion.__main__ import bounds, missing_jobs, table
from ansible_collections.warren.load.tests.confusion.cases import CASES, wrong
from ansible_collections.warren.load.tests.confusion.worlds import run


@pytest.mark.slow
@pytest.mark.parametrize("case", CASES, ids=lambda case: case.name)
def test_verdicts_are_right(case):
    for scale in case.scales:
        assert [wrong(case, *run(case.world, scale, seed)) for seed in (1, 2, 3)] == [""] * 3


def test_a_share_has_its_exact_interval():
    assert bounds(0, 300) == pytest.approx((0.0, 0.01222), abs=1e-4)
    assert bounds(3, 150) == pytest.approx((0.00414, 0.05733), abs=1e-4)
    assert bounds(5, 5) == pytest.approx((0.4782, 1.0), abs=1e-4)


def test_what_is_judged_wrongly_misses_the_goal():
    rows = [{"case": "nothing", "scale": "small", "seed": seed, "wrong": ""} for seed in range(50)]
    assert table(rows)[1]
    text, good = table([*rows, {**rows[0], "wrong": "api-latency-p99: fail"}])
    assert not good
    assert "| 51 | 1 | 2.0 % (0.0 to 10.4), misses the goal of 1 % |" in text


@pytest.mark.parametrize(("errors", "passes"), [(34, True), (35, False)])
def test_a_known_miss_is_printed_and_fails_only_if_it_gets_worse(errors, passes):
    row = {"case": "0.5 s freeze every 5 s", "scale": "small"}
    text, good = table([{**row, "wrong": "inconclusive" if number < errors else ""} for number in range(1050)])
    assert (good, "misses the goal of 2 %" in text) == (passes, True)


def test_a_ceiling_does_not_apply_to_other_scales():
    row = {"case": "0.5 s freeze every 5 s", "scale": "medium"}
    assert not table([{**row, "wrong": "inconclusive" if number < 22 else ""} for number in range(1050)])[1]


def test_a_case_with_a_wrong_verdict_gets_more_runs():
    rows = [{"case": case.name, "scale": scale, "wrong": ""} for case in CASES for scale in case.scales]
    assert missing_jobs(rows, 1, 1) == []
    rows[0]["wrong"] = "api-latency-p99: fail"
    assert [(number, scale, len(seeds)) for number, scale, seeds in missing_jobs(rows, 1, 1)] == [(0, "small", 6)]
