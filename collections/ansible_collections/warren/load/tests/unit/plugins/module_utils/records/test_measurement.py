# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Zero, missing and invalid are three different measurements."""

from __future__ import annotations

import math

import pytest

from ansible_collections.warren.load.plugins.module_utils.records.measurement import (
    Missing,
    Value,
    read,
    require,
    rows_at,
    value_at,
)


@pytest.mark.parametrize("stored", [0, 0.0, {"value": 0}])
def test_zero_is_a_value(stored):
    found = read({"a": {"b": stored}}, "a.b")
    assert found == Value(0.0)
    assert found
    assert f"{found} {found:.1f}" == "0 0.0"


@pytest.mark.parametrize("tree", [None, [], {}, {"a": 3}, {"a": {"b": None}}, {"a": {"b": {"value": None, "n": 0}}}])
def test_a_missing_measurement_has_a_reason_and_is_never_shown_as_a_number(tree):
    found = read(tree, "a.b")
    assert found == Missing("a.b was not measured")
    assert not found
    assert f"{found} {found:.1f}" == "? ?"
    assert value_at(tree, "a.b") is None
    with pytest.raises(ValueError, match=r"a\.b was not measured"):
        require(tree, "a.b")


@pytest.mark.parametrize("stored", [math.nan, math.inf, 10**400, "3", False, [1], {"p50": 1}, {"value": "3"}])
def test_anything_but_a_finite_number_is_invalid(stored):
    assert read({"a": stored}, "a") == Missing("a is not a finite number")
    assert value_at({"a": stored}, "a") is None


def test_a_value_keeps_its_unit_and_its_valid_bounds():
    stored = {"value": 2, "unit": "ms", "low": 0, "high": math.nan, "at_least": True}
    assert read(stored) == Value(2.0, "ms", 0.0, None, at_least=True)


def test_rows_leave_out_what_is_not_one():
    assert rows_at({"a": [{"b": 1}, None]}, "a") == [{"b": 1}]
