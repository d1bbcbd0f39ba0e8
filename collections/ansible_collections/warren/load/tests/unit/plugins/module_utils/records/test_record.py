# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import copy
import dataclasses
import json
import typing as t
from collections.abc import Mapping, Sequence

import pytest

from ansible_collections.warren.load.plugins.module_utils.records.figures import (
    Counts,
    MillisecondsSpread,
    Seconds,
    SecondsFigure,
)
from ansible_collections.warren.load.plugins.module_utils.records.record import ABSENT, NULL, Record
from ansible_collections.warren.load.plugins.module_utils.records.shapes import Damaged, fields_of, load


class Row(Record):
    name: str
    state: t.Literal["up", "down"] = ABSENT


class Result(Record):
    waited: Seconds = ABSENT
    duration: SecondsFigure = ABSENT
    times: MillisecondsSpread = ABSENT
    errors: Counts = ABSENT
    rows: Sequence[Row] = ABSENT
    by_host: Mapping[str, Row] = ABSENT
    await_: str = ABSENT
    settled: bool = ABSENT


class Document(t.TypedDict):
    result: Result
    note: t.NotRequired[str]


def test_a_record_is_a_dataclass_that_stores_only_what_was_given():
    result = Result(await_="all", waited=None, times=NULL, settled=ABSENT)
    assert dataclasses.is_dataclass(result)
    assert json.dumps(result) == '{"await": "all", "waited": null, "times": null}'


@pytest.mark.parametrize("stored", [{}, dict.fromkeys(fields_of(Result)), {"waited": float("nan")}, {"waited": 9**999}])
def test_what_was_not_measured_is_none_and_never_zero(stored):
    result = load(Result, stored)
    assert (result.waited, result.duration.value, result.times.p99.value) == (None, None, None)
    assert (result.errors, result.rows, result.await_, result.settled) == ({}, [], "", False)


def test_an_absent_number_cannot_be_declared_to_read_as_zero():
    class Careless(Record):
        count: int = ABSENT

    with pytest.raises(TypeError, match="never reads as 0"):
        assert Careless().count


def test_loading_keeps_the_stored_form_and_unknown_keys():
    stored = {"waited": {"value": 2, "low": 1}, "duration": 3, "later": [1], "rows": [{"name": "a", "more": 1}]}
    result = load(Result, stored)
    assert (result.waited, result.duration.value, result.rows[0].name) == (2, 3, "a")
    assert json.dumps(result) == json.dumps(stored)


@pytest.mark.parametrize(
    ("result", "message"),
    [
        ([], "result is not an object"),
        ({"waited": "2"}, "result.waited is not a number"),
        ({"waited": True}, "result.waited is not a number"),
        ({"times": {"p50": {"low": []}}}, "result.times.p50.low is not a number"),
        ({"errors": {"Internal": float("inf")}}, "result.errors.Internal is not a finite number"),
        ({"rows": [{"name": "a"}, {}]}, "result.rows[1].name is missing"),
        ({"rows": [{"name": None}]}, "result.rows[0].name is not text"),
        ({"by_host": {"a": {"name": "a", "state": "odd"}}}, "result.by_host.a.state has an unknown value"),
        ({"rows": {}}, "result.rows is not a list"),
        ({"settled": 1}, "result.settled is neither true nor false"),
    ],
)
def test_damage_is_named_by_its_field(result, message):
    with pytest.raises(Damaged) as caught:
        load(Document, {"result": result})
    assert str(caught.value) == message


def test_assigning_changes_the_stored_object():
    result = load(Result, {"duration": {"value": 1, "max": 2}})
    result.duration.max = ABSENT
    result.duration.at_least = True
    assert result == {"duration": {"value": 1, "at_least": True}}


def test_copies_are_records():
    result = Result(waited=1, rows=[Row(name="a")])
    assert (result | Result(waited=2)).waited == 2
    assert result.waited == 1
    assert copy.deepcopy(result).rows[0].name == "a"


def test_a_unit_reaches_the_numbers_of_its_container():
    assert fields_of(Result)["times"].of["p99"].of["high"].unit == "ms"


def test_masking_does_not_damage_a_record():
    masked = {"errors": {"Internal": 2, "no-token": "(removed)"}, "rows": [{"name": "a", "state": "(removed)"}]}
    assert load(Result, masked).errors == {"Internal": 2}


def test_a_typed_dict_lacks_an_optional_key_that_is_null():
    assert load(Document, {"result": {}, "note": None}) == {"result": {}}
