# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Numbers, times and flags count however people, the command line and YAML write them; all else is one sentence."""

from __future__ import annotations

import datetime as dt
import importlib
import re
from typing import Any, get_args

import pytest
from ansible.module_utils.common.yaml import yaml_load

from ansible_collections.warren.load.plugins.module_utils.generator.engine import arrivals
from ansible_collections.warren.load.plugins.module_utils.node.faults.fault_kinds import KINDS
from ansible_collections.warren.load.plugins.plugin_utils.hosts import cloud_hosts, host_facts
from ansible_collections.warren.load.plugins.plugin_utils.settings import cluster_facts, declarations
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster.inventory import Surroundings
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster.topology import SCALES
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import SETTINGS
from ansible_collections.warren.load.plugins.plugin_utils.settings.values import Public


def names(*kinds: str) -> list[str]:
    return [name for name, setting in SETTINGS.items() if setting.type in kinds]


WHOLE, FRACTIONS, TIMES, FLAGS = names("integer"), names("number"), names("duration"), names("boolean")
FITTING = {
    "port_base": 20000,
    "managers": 5,
    "machine_disk": 30,
    "manager_disk_type": "io2",
    "fault_seconds": 30,
    "probe_rate": 30,
}  # where 20 does not
HUGE = 10**5000  # Python refuses to write it in decimals
WRONG = ("many", "1,5", "5 apples", "nan", "-inf", "inf", "-1e7", "1:99", "9" * 400, HUGE, True, [5], {"a": 1})


def derived(name: str, value: Any) -> dict[str, Any]:
    """All that the settings decide, where ``name`` has that value; ``errors`` are the sentences about it."""
    given = {f"warren_load_{name}": value}
    managers = [f"manager-{number}" for number in range(1, 6)]
    around = Surroundings(
        host="localhost",
        local=True,
        groups={"managers": managers, "workers": ["worker-1"] * 10, "generators": ["localhost"]},
        host_vars={},
        environment={"HOME": "/home/me"},
        playbook_python="/usr/bin/python3",
    )
    sandbox = {"warren_load_sandbox": True, "warren_load_fault_target": "follower"}
    clouds = cloud_hosts.ExternalInputs([], {}, "me", dt.datetime(2026, 1, 1, tzinfo=dt.UTC), lambda _path: {})
    found = [
        cluster_facts.derive(Public(sandbox | given), around),
        cluster_facts.derive(Public(given), around),
        host_facts.derive(Public({"warren_load_provider": "netns"} | given), []),
        cloud_hosts.derive(Public({"warren_load_provider": "aws"} | given), clouds),
    ]
    errors = {error for facts in found for error in facts.pop("errors") if error.startswith(f"warren_load_{name} is ")}
    return {"errors": sorted(errors), "found": found}


@pytest.mark.parametrize("name", SETTINGS)
def test_a_declaration_is_consistent(name: str) -> None:
    setting = SETTINGS[name]
    assert setting.type in get_args(declarations.Kind)
    assert setting.scope in get_args(declarations.Scope)
    assert setting.unit in (declarations.UNITS if setting.type == "duration" else [""])
    assert not setting.choices or setting.type == "text"
    assert setting.type in ("integer", "number", "duration") or (setting.minimum, setting.maximum) == (0, 0)
    assert not re.search(r"Boolean|Integer|Number,|Duration in|One of|List,|Short name", setting.description)
    if setting.default is not None and setting.type != "list":
        assert setting.parse(setting.default) == setting.default


def test_choices_are_those_that_the_code_knows() -> None:
    for name, choices in (("scale", SCALES), ("fault", KINDS), ("latency_arrivals", arrivals.KINDS)):
        assert SETTINGS[name].choices == list(choices)


def test_a_declared_setting_reaches_the_lookup_without_code() -> None:
    setting = declarations.read("""
Latency:
  pause:
    {description: Pause between calls., type: duration, unit: milliseconds, minimum: 1, maximum: 5000, default: 10,
     short: pause}
""")["pause"]
    assert (setting.section, setting.short, setting.default, setting.parse("1.5s")) == ("Latency", "pause", 10, 1500)
    with pytest.raises(ValueError, match="from 1 millisecond to 5000 milliseconds"):
        setting.parse("6s")
    assert set(SETTINGS) - declarations.HOST_CREATION - declarations.PER_HOST <= set(derived("hold", 5)["found"][0])


@pytest.mark.parametrize("name", TIMES)
def test_a_duration(name: str) -> None:
    setting = SETTINGS[name]
    unit = declarations.UNITS[setting.unit]
    assert setting.parse(90) == pytest.approx(90)
    for written in ("5400s", "90m", "1h30m", "1h 30min", "1.5h", "1.5 Hours", "5400000ms", "1:30:00"):
        if setting.maximum * unit < 5400:
            assert len(derived(name, written)["errors"]) == 1, written
        else:
            assert derived(name, written) == derived(name, 5400 / unit), written
    for wrong in ("1h30", "30m1h", "1 5", "h", "1,5h", "-"):
        assert len(derived(name, wrong)["errors"]) == 1, wrong


def test_a_clock_can_be_set_back() -> None:
    assert SETTINGS["fault_offset"].parse("-5m") == -300


@pytest.mark.parametrize("name", [*WHOLE, *FRACTIONS, *TIMES])
def test_a_number(name: str) -> None:
    number = FITTING.get(name, 20)
    expected = derived(name, number)
    assert expected["errors"] == []
    assert expected != derived(name, None), "nothing reads it"
    for written in (f"{number}", f" {number} ", f"{number}.0", f"{number / 10:g}e1", f"+{number}", float(number)):
        assert derived(name, written) == expected, written
    for wrong in (*WRONG, *([20.5] if name in WHOLE else [])):
        (sentence,) = derived(name, wrong)["errors"]
        assert len(sentence) < 300


@pytest.mark.parametrize("name", FLAGS)
def test_a_flag(name: str) -> None:
    for value, ways in ((True, ("yes", "True", " on ", "1", 1, "y")), (False, ("no", "FALSE", "off", "0", 0, "n"))):
        assert [derived(name, way) == derived(name, value) for way in ways] == [True] * len(ways)
    for wrong in ("perhaps", 2, HUGE, ["yes"], {"a": True}):
        (sentence,) = derived(name, wrong)["errors"]
        assert sentence.endswith(": use true or false.")


@pytest.mark.parametrize("module", ["create", "hold", "latency", "probe", "capacity", "fault", "judge"])
def test_a_setting_lists_the_options_that_are_named_after_it(module: str) -> None:
    """The exceptions are released with another default, and the roles always pass them."""
    exceptions = {"judge.scale", "fault.seconds"}
    listed = {option.partition("/")[2] for setting in SETTINGS.values() for option in setting.plugin_options}
    source = importlib.import_module(f"ansible_collections.warren.load.plugins.modules.{module}").DOCUMENTATION
    with_default = {name for name, setting in SETTINGS.items() if setting.default is not None}
    named_after = {
        f"{module}.{key}"
        for key, option in yaml_load(source)["options"].items()
        if "default" in option and {key, f"{module}_{key}"} & with_default
    }
    assert named_after
    assert named_after <= listed | exceptions


def test_a_list_with_an_unprintable_number_is_refused_like_any_other():
    (error,) = derived("services", [HUGE])["errors"]
    assert error.startswith("warren_load_services is '<list>': ")
