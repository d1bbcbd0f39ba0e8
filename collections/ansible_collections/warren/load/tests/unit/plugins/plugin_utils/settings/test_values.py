# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Parsing the values of settings, and refusing misspelt names."""

from __future__ import annotations

from typing import Any

import pytest

from ansible_collections.warren.load.plugins.module_utils.generator.timing.calling import CallOptions
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import SETTINGS
from ansible_collections.warren.load.plugins.plugin_utils.settings.values import Public

from .derived import facts


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("services", "0"),
        ("services", "-3"),
        ("warren_load_services", "many"),
        ("replicas", 1.5),
        ("scale", "huge"),
        ("warren_load_managers", 6),
        ("warren_load_workers", -1),
        ("warren_load_dialect", "pods"),
        ("warren_load_tls", "ssl"),
        ("warren_load_costs", "free"),
        ("warren_load_fail_at", "never"),
        ("keep", "perhaps"),
        ("warren_load_endpoint", "no-port"),
        ("warren_load_endpoint", "10.0.0.1:65536"),
        ("warren_load_endpoint", "fd00::1:8080"),
        ("warren_load_port_base", 65500),
        ("warren_load_latency_rate", 0),
        ("warren_load_clock_factor", "nan"),
    ],
)
def test_a_wrong_value_is_one_sentence_that_names_it(name: str, value: Any) -> None:
    errors = facts({name: value})["errors"]
    assert len(errors) == 1
    assert errors[0].startswith(name if name.startswith("warren_load_") else f"warren_load_{name} ")


def test_a_number_that_is_too_large_is_told_so() -> None:
    assert facts({"warren_load_create_rate": "1e9"})["errors"] == [
        "warren_load_create_rate is '1e9': it must be a number, 0 to 100000."
    ]


def test_every_seed_that_a_run_draws_can_repeat_it():
    drawn = [CallOptions(f"20260101-120000-{number:04x}").drawn_from for number in range(20)]
    for seed in (0, *drawn, 2**32 - 1):
        assert SETTINGS["seed"].parse(str(seed)) == seed
    assert facts({"warren_load_seed": 2**32})["errors"] == [
        "warren_load_seed is '4294967296': it must be a whole number, 0 to 4294967295."
    ]


KNOWN = ("warren_load_services", "warren_load_replicas", "warren_load_scale", "warren_load_sandbox")


@pytest.mark.parametrize(
    ("values", "said", "sentence"),
    [
        (
            {"warren_load_servcies": 1},
            (),
            "There is no variable warren_load_servcies: did you mean warren_load_services?",
        ),
        (
            {"warren_load_x": 1},
            (),
            "There is no variable warren_load_x: this command lists all of them: ",
        ),
    ],
)
def test_a_misspelt_variable_is_refused(values: dict[str, Any], said: tuple[str, ...], sentence: str) -> None:
    (found,) = Public(values, KNOWN, said).errors
    assert found.startswith(sentence)


def test_a_variable_of_somebody_else_is_none_of_ours() -> None:
    assert Public({"service": 5, "region": "x"}, KNOWN, ("region",)).errors == []


def test_what_the_command_line_says_wins() -> None:
    values = {"warren_load_services": 100, "services": 5}
    assert Public(values).given("services") == 100
    assert Public({"services": ["nginx"], "wipe": True}).given("services") is None  # somebody else's
    assert Public(values, KNOWN, ("services",)).given("services") == 5
    assert Public(values, KNOWN, ("services", "warren_load_services")).given("services") == 100


@pytest.mark.parametrize(
    ("given_", "seconds"),
    [
        (None, 3600),
        (900, 900),
        ("900", 900),
        ("90s", 90),
        ("15m", 900),
        ("15 min", 900),
        ("1h30m", 5400),
        ("2d", 172800),
        ("1:30", 90),  # as YAML reads it in a file
        ("1:00:00", 3600),
    ],
)
def test_how_long_a_load_is_held(given_: Any, seconds: float) -> None:
    found = facts({"hold": given_})
    assert found["errors"] == []
    assert found["hold"] == seconds


@pytest.mark.parametrize("given_", ["0", "0s", "soon", "-5", "15 moons", "inf", "99999d", "9" * 5000 + "d"])
def test_a_time_that_is_none(given_: str) -> None:
    (sentence,) = facts({"warren_load_hold": given_})["errors"]
    assert sentence.startswith("warren_load_hold is ")


def test_churn_is_a_percentage() -> None:
    assert facts({"warren_load_churn": 101})["errors"] == ["warren_load_churn is '101': it must be a number, 0 to 100."]
    found = facts({"churn": 10, "hold": "15m"})
    assert (found["churn"], found["replaced"]) == (10, 70)
    assert facts({"hold": "15m"})["replaced"] == 0


@pytest.mark.parametrize(
    "name",
    [
        *(f"warren_load_{name}" for name in ("expires_after_days", "netns_latency_s", "latency_minutes", "no_wipe")),
        *("warren_load_new_binary", "warren_load_runs"),
    ],
)
def test_no_name_is_offered_that_means_something_else(name: str) -> None:
    (found,) = Public({name: 2}, KNOWN, [name]).errors
    assert found.startswith(f"There is no variable {name}: this command lists all of them: ")


@pytest.mark.parametrize(("given", "meant"), [("statedir", "state_dir"), ("end_point", "endpoint"), ("kep", "keep")])
def test_a_slip_of_the_keyboard_is_corrected(given: str, meant: str) -> None:
    (found,) = Public({f"warren_load_{given}": 2}, KNOWN).errors
    assert found.endswith(f"did you mean warren_load_{meant}?")
