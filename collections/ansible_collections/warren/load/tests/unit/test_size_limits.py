# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A size that cannot work is refused at once, with its option and its limit. Real use is accepted."""

import importlib
import json
import multiprocessing
import resource
import sys
from concurrent.futures import ProcessPoolExecutor
from pathlib import Path

import pytest
from ansible.module_utils.testing import patch_module_args

from ansible_collections.warren.load.plugins.module_utils.generator.phases.arguments import limit_error
from ansible_collections.warren.load.plugins.module_utils.records import limits
from ansible_collections.warren.load.plugins.plugin_utils.actions.argument_specs import documented_spec
from ansible_collections.warren.load.plugins.plugin_utils.hosts import lima_checks, lima_records, limactl
from ansible_collections.warren.load.plugins.plugin_utils.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils.phases import PHASES, PUBLIC_PHASES, phase_of
from ansible_collections.warren.load.plugins.plugin_utils.plan import scenario_files, totals
from ansible_collections.warren.load.plugins.plugin_utils.results.results_error import ResultsError
from ansible_collections.warren.load.plugins.plugin_utils.run.begin import check as check_stage
from ansible_collections.warren.load.plugins.plugin_utils.run.load import steps
from ansible_collections.warren.load.plugins.plugin_utils.series.request import check_duration, parse_runs
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import NUMERIC, SETTINGS
from ansible_collections.warren.load.plugins.plugin_utils.settings.values import Public
from ansible_collections.warren.load.tests.support.runs import Tasks, make_run

NUMBERS = {name: setting for name, setting in SETTINGS.items() if setting.type in NUMERIC}
HUGE = (10**10, "1e400", "inf", "nan", "9" * 5000)
SCENARIO_BY_SECTION = {
    "Capacity search": "capacity",
    "Soak and leak detection": "soak",
    "Faults": "worker-loss",
}
LOAD = "{phase: create}, {phase: await}"
GIGABYTE = 1 << 30


@pytest.fixture(autouse=True)
def large_disks(monkeypatch):
    monkeypatch.setattr(check_stage, "disk_errors", lambda _run: [])


def refusal(folder, scenario, **settings):
    """Return why a run in check mode is refused, or "" if it gets a plan whose steps the modules accept."""
    run = make_run(folder, scenario, {"ansible_check_mode": True}, **settings)
    if run.settings["errors"]:
        return "\n".join(run.settings["errors"])
    tasks = Tasks(run)
    for stage in ("check", "begin", "inspect", "prepare"):
        if (result := tasks(stage)).get("failed"):
            return result["msg"]
    planned = tasks.run()
    assert not planned.state.errors
    for step in (step for step in planned.schedule.steps if phase_of(step).module):
        assert not limit_error(steps.arguments(planned, step)), step["key"]
    return ""


def cap_resources():
    resource.setrlimit(resource.RLIMIT_CPU, (120, 120))
    if sys.platform == "linux":  # macOS does not limit memory
        in_use = int(Path("/proc/self/statm").read_text(encoding="ascii").split()[0]) * resource.getpagesize()
        resource.setrlimit(resource.RLIMIT_AS, (in_use + GIGABYTE,) * 2)


def walk(folder):
    for name, setting in NUMBERS.items():
        assert setting.maximum > setting.minimum, f"{name} has no limit"
        for value in (*HUGE, setting.maximum + 1, *([] if setting.unit else [1e-320])):
            public = Public({f"warren_load_{name}": value})
            public.get(name)
            (sentence,) = public.errors
            assert sentence.startswith(f"warren_load_{name} is ")
            assert f" to {setting.limit}" in sentence
        if setting.scope == "new_hosts":
            continue
        scenario = (
            "leak-detection" if name in ("rounds", "settle") else SCENARIO_BY_SECTION.get(setting.section, "load")
        )
        ways = [(scenario, {name: HUGE[0]})]
        if name in scenario_files.SETTINGS:
            ways.append((f"{{settings: {{{name}: {HUGE[0]}}}, steps: [{LOAD}]}}", {}))
        for phase in [phase for phase in PUBLIC_PHASES if name in PHASES[phase].settings][:1]:
            target = {"fault_target": "worker"} if phase == "faults" else {}
            ways.append((f"steps: [{LOAD}, {{phase: {phase}, with: {{{name}: {HUGE[0]}}}}}]", target))
        for text, settings in ways:
            assert f"{name} is '{HUGE[0]}'" in refusal(folder, text, **settings), text
        # What the limit allows gets a plan or a sentence too.
        for value in (setting.maximum, setting.minimum or 1e-6):
            refusal(folder, scenario, **{name: value})


@pytest.mark.slow
def test_every_numeric_setting_has_a_limit(tmp_path):
    with ProcessPoolExecutor(1, multiprocessing.get_context("fork"), cap_resources) as child:
        child.submit(walk, tmp_path).result()


def repeated(times, *written):
    return f"steps: [{LOAD}, {{repeat: {times}, steps: [{', '.join(written)}]}}]"


@pytest.mark.parametrize(
    ("scenario", "settings", "option", "limit"),
    [
        ("load", {"services": 10_000, "replicas": 1000}, "warren_load_replicas", "250000"),
        ("load", {"services": 1000, "create_rate": 1e-5}, "warren_load_create_rate", "30"),
        ("load", {"latency_rate": 10_000, "latency_seconds": "1d"}, "warren_load_latency_rate", "50000000"),
        ("load", {"latency_calls": 10**7, "latency_seconds": 1}, "warren_load_latency_calls", "100000"),
        ("load", {"latency_calls": 10**7, "latency_rate": 0.01}, "warren_load_latency_rate", "30"),
        ("load", {"latency_rate": 50_000, "latency_warm_up": "1h"}, "warren_load_latency_warm_up", "50000000"),
        ("load", {"latency_methods": ["ListServices"] * 1001}, "warren_load_latency_methods", "1000"),
        ("load", {"image": "x" * 5000}, "warren_load_image", "4096"),
        ("load", {"defects": "list-threads=1e9"}, "warren_load_defects", "100000"),
        ("load", {"defects": "slow-list=nan"}, "warren_load_defects", "100000"),
        ("soak", {"scale": "large", "hold": "7d", "churn": 50, "churn_interval": 1}, "warren_load_churn", "4500000"),
        ("soak", {"scale": "large", "hold": "3d", "churn": 10, "churn_purge": False}, "churn_purge", "250000"),
        ("leak-detection", {"scale": "massive", "rounds": 100}, "rounds", "250000"),
        ("scale", {"services": 1000, "scale_to": 10_000}, "scale_to", "250000"),
        ("worker-loss", {"workers": 5000}, "warren_load_workers", "500"),
        ("leader-loss", {"probe_rate": 1000, "await_deadline": "1d"}, "probe_rate", "50000000"),
        ("capacity", {"capacity_start": 90_000}, "warren_load_capacity_start", "250000"),
        ("capacity", {"capacity_dimension": "nodes", "capacity_max": 90_000}, "warren_load_capacity_max", "10000"),
        (repeated(1, "{phase: create, with: {services: 900, replicas: 900}}"), {}, "replicas", "250000"),
        (repeated(3, "{phase: create, with: {services: 50000, replicas: 1}}"), {}, "services", "100000"),
        (repeated(12, "{phase: scale}"), {}, "scale_to", "250000"),
        (repeated(200, "{phase: hold}"), {"hold": "1d"}, "repeat", "100"),
        (repeated(9, "{phase: hold}"), {"scale": "large", "hold": "7d", "churn": 10}, "churn", "4500000"),
        (repeated(9, "{phase: latency}"), {"latency_calls": 9 * 10**6, "latency_rate": 500}, "repeat", "50000000"),
    ],
)
def test_a_product_has_a_limit(tmp_path, scenario, settings, option, limit):
    (sentence,) = refusal(tmp_path, scenario, **settings).splitlines()
    assert option in sentence
    assert limit in sentence.replace(":", " ").replace(".", " ").split()


@pytest.mark.parametrize(("generators", "is_refused"), [(1, False), (2, True), (3, False)])
def test_a_generator_s_share_of_the_calls_has_a_limit(tmp_path, generators, is_refused):
    schedule = make_run(tmp_path, "load", latency_calls=9_000_000, latency_rate=1000).schedule
    assert ("limit is 4000000" in totals.excess_error(schedule, generators)) == is_refused


WEEK_OF_CALLS = f"""steps: [{LOAD}, {{phase: hold}},
  {{phase: latency, beside: hold, with: {{latency_rate: 50, latency_seconds: 7d}}}}]"""


@pytest.mark.parametrize(
    ("scenario", "settings"),
    [
        ("load", {"services": 10_000, "replicas": 10, "workers": 1000}),
        ("soak", {"scale": "large", "hold": "72h", "churn": 100}),
        ("soak", {"scale": "large", "hold": "7d", "churn": 10, "churn_purge": False, "repairs": "records"}),
        (WEEK_OF_CALLS, {"scale": "large", "hold": "7d", "churn": 10}),
        *(
            (name, {"scale": "massive", "managers": 1, "dialect": "containers"})
            for name in scenario_files.built_in_names()
        ),
    ],
)
def test_real_use_is_accepted(tmp_path, scenario, settings):
    assert refusal(tmp_path, scenario, **settings) == ""


def objective(path):
    return json.dumps([{"id": "manager-memory", "path": path}])


ALIASES = "- &a0 []\n" + "".join(f"- &a{n + 1} {'[' * 30}*a{n}{']' * 30}\n" for n in range(200))
FILES = {
    "replicas": ("services_file", "- {replicas: 10000}", "limit is 250000"),
    "failing": ("services_file", "[{replicas: 1}, {replicas: 10000, failing: true}]", "limit is 250000"),
    "global": ("services_file", "- {mode: global}", "on 5000 workers, would make 500000 containers"),
    "weights": ("services_file", "- {weight: 1000}\n" * 1000, "limit is 100000"),
    "env": ("services_file", f"- {{env: {{A: {'x' * 500_000}}}}}", "limit is 64"),
    "aliases": ("objectives_file", ALIASES, "more than 40 levels"),
    "rows": ("objectives_file", "- {id: a}\n" * 2001, "more than 2000 objectives"),
    "keys": ("objectives_file", json.dumps([{"id": "a", **dict.fromkeys(range(50_000), 1)}]), "not a built-in"),
    "long": ("objectives_file", objective("(" * 5000 + "a" + ")" * 5000), "1000 characters"),
    "deep": ("objectives_file", objective("!" * 990 + "@"), "60 levels"),
    "chained": ("objectives_file", objective("@|" * 400 + "@"), "60 levels"),
    "doubling": ("objectives_file", objective("[@,@][]|" * 30 + "length(@)"), "10000 copies"),
}


@pytest.mark.parametrize(("setting", "text", "expected"), FILES.values(), ids=FILES)
def test_a_file_has_limits(tmp_path, setting, text, expected):
    (tmp_path / "file.yml").write_text(text)
    (sentence,) = refusal(
        tmp_path, "load", services=100, workers=5000, **{setting: f"{tmp_path}/file.yml"}
    ).splitlines()
    assert expected in sentence


def test_every_numeric_option_of_a_public_module_has_a_limit():
    numeric = {
        name
        for path in Path(COLLECTION, "plugins/modules").glob("[a-z]*.py")
        for name, option in documented_spec(f"ansible_collections.warren.load.plugins.action.{path.stem}").items()
        if option.get("type") in ("int", "float") and not name.startswith("_")
    }
    assert numeric - limits.OPTIONS.keys() == {"seed", "rows", "steady_from", "steady_to"}  # these size nothing
    for name in limits.OPTIONS:
        for value in (10**5000, float("inf"), float("nan")):
            assert limit_error({name: value}).startswith(f"{name} is past its limit of ")


CREATE = {"managers": [{"name": "a", "api_address": "127.0.0.1:1"}], "run_id": "a", "work_dir": "work", "replicas": 1}


@pytest.mark.parametrize(
    ("module", "options", "expected"),
    [
        ("create", CREATE | {"services": 1000, "replicas": 1000}, "services and replicas would make 1000000"),
        ("create", CREATE | {"services": 1, "kinds": "[" * 500_000}, "kinds is nested too deeply"),
        ("create", CREATE | {"services": 1, "kinds": [{"replicas": 1, "weight": 10**9}]}, "kinds: the weights"),
        ("create", CREATE | {"services": 1, "kinds": [{"replicas": 10**9}]}, "kinds: replicas is past"),
        ("create", CREATE | {"services": 900, "kinds": [{"replicas": 900}]}, "services and kinds would make"),
        ("fault", {"dir": "work", "state": "queried", "lease": "inf"}, "lease is past its limit"),
        ("profile", {"dir": "work", "cpu_seconds": 1e9}, "cpu_seconds is past its limit of 3600"),
        ("sampler", {"dir": "work", "state": "stopped", "interval": 1e-9}, "interval is 1e-09: give at least"),
        ("host_info", {"name": "a", "path": ".", "processes": [{"name": "a", "match": "a{99999999999}"}]}, "too large"),
        (
            "sampler",
            {"dir": "work", "state": "stopped", "processes": [{"name": "a", "match": "(" * 5000}]},
            "1000 char",
        ),
        ("profile", {"dir": "work", "processes": [{"name": "a", "match": "a{99999999999}"}]}, "repeats too often"),
    ],
)
def test_a_module_refuses_before_it_writes(tmp_path, monkeypatch, capsys, module, options, expected):
    monkeypatch.chdir(tmp_path)
    if isinstance(options.get("kinds"), list):
        options = options | {"kinds": json.dumps([kind | {"image": "a"} for kind in options["kinds"]])}
    with patch_module_args(options), pytest.raises(SystemExit):
        importlib.import_module(f"ansible_collections.warren.load.plugins.modules.{module}").main()
    assert expected in json.loads(capsys.readouterr().out)["msg"]
    assert not list(tmp_path.iterdir())


@pytest.mark.parametrize("value", HUGE, ids=lambda value: str(value)[:12])
def test_runs_and_lima_options_have_limits(value):
    with pytest.raises(ResultsError, match=r"runs is .* to 1000"):
        parse_runs(value)
    with pytest.raises(limactl.LimactlError, match=r"timeout is .* at most 86400 s"):
        limactl.valid_timeout("timeout", float(value))
    with pytest.raises(limactl.LimactlError, match=r"lima_hosts_cpus is .* to 1000"):
        _sizes = lima_checks.WantedVm("a", "worker", {"cpus": value}).sizes
    with pytest.raises(limactl.LimactlError, match="lima_hosts_memory"):
        lima_checks.size(f"{value}GiB")


def test_a_series_has_a_limit(tmp_path):
    settings = make_run(tmp_path, "soak", hold="7d").settings
    check_duration(14, settings, {"hold"})
    check_duration(1000, settings, set())  # the inventory's hold may be meant for another playbook
    with pytest.raises(
        ResultsError, match="runs and warren_load_hold would make 105 days of runs, but the limit is 100"
    ):
        check_duration(15, settings, {"hold"})


def test_a_deeply_nested_record_of_lima_is_unreadable():
    line = '{"name": "a", "config": ' + "[" * 500 + "]" * 500 + "}"
    assert lima_records.read_lines(line) == ([], [line])
