# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the controller asks of the host of a comparison's rounds, and what it makes of the answers."""

from __future__ import annotations

import base64
from pathlib import Path

import pytest
import yaml

from ansible_collections.warren.load.plugins.module_utils.generator.side_by_side.spec import CHECKS
from ansible_collections.warren.load.plugins.plugin_utils.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils.results.results_error import ResultsError
from ansible_collections.warren.load.plugins.plugin_utils.series.driver import StoppedError
from ansible_collections.warren.load.plugins.plugin_utils.series.request import SideProgram
from ansible_collections.warren.load.plugins.plugin_utils.series.round_host import install_libraries
from ansible_collections.warren.load.plugins.plugin_utils.series.round_runner import TRACES, RoundBatch
from ansible_collections.warren.load.tests.support.rounds import Comparison, replayed


@pytest.fixture
def round_spec(tmp_path):
    def make(variables=(), **settings):
        comparison = Comparison(tmp_path, lambda _spec: {"sides": {}}, variables, **settings)
        comparison.play()
        return comparison.specs[0]

    return make


def changed(folder, change, **settings):
    """Return a comparison in which ``change`` edits the results of each round."""

    def answer(spec):
        change(sides := replayed(spec))
        return {"sides": sides}

    return Comparison(folder, answer, **settings)


def test_the_sides_share_no_address_and_no_folder(round_spec):
    sides = round_spec()["sides"]
    assert len({side["api_address"] for side in sides}) == len({side["manager"]["chdir"] for side in sides}) == 2
    for side in sides:
        assert side["api_address"] in side["manager"]["argv"]
        assert side["api_address"] in side["workers"]["argv"]


def test_the_user_s_settings_and_role_variables_apply(round_spec):
    settings = {"latency_rate": 20, "latency_seconds": 40, "memory_profile_rate": 1024, "repairs": ["reconnect"]}
    spec = round_spec({"manager_flags": ["--log-level", "debug"]}, workers=4, **settings)
    assert [spec[key] for key in ("rate", "seconds")] == [20, 40]
    for side in spec["sides"]:
        assert side["manager"]["environment"]["GODEBUG"] == "memprofilerate=1024"
        assert side["manager"]["argv"][-2:] == ["--log-level", "debug"]
        assert " --count 4 " in " ".join(side["workers"]["argv"])
        assert " --repair reconnect" in " ".join(side["workers"]["argv"])


def test_nodes_are_awaited_as_their_roles_await_them(round_spec):
    tasks = yaml.safe_load(Path(COLLECTION, "roles/hollow_workers/tasks/main.yml").read_text(encoding="utf-8"))
    (task,) = (task for task in tasks if task.get("register") == "hollow_workers_start")
    start = {"ready_pattern": "up", "ready_timeout": 3, "retries": 2}
    side = round_spec({"_manager_start": start})["sides"][0]
    assert side["workers"]["ready_pattern"] == task["warren.load._call"]["ready_pattern"]
    assert side["manager"].items() >= start.items()


def test_the_host_is_locked_before_anything_is_installed_and_left_at_the_end(tmp_path):
    comparison = Comparison(tmp_path, lambda _spec: {"sides": {}})
    comparison.host.close()
    assert comparison.calls == []
    comparison.play()
    comparison.play()
    comparison.host.close()
    modules = [module for module, _arguments in comparison.calls]
    assert (modules[0], modules.count("_run_lock"), modules[-3:]) == (
        "_run_lock",
        1,
        ["_round", "_round", "_round_host"],
    )
    assert Path(comparison.calls[-1][1]["work_dir"]).name == comparison.calls[0][1]["run_id"]


def test_a_host_that_is_in_use_gets_no_round(tmp_path):
    comparison = Comparison(tmp_path, None)
    comparison.answers["_run_lock"] = {"failed": True, "msg": "Cluster sandbox is in use."}
    with pytest.raises(ResultsError, match="is in use"):
        comparison.run()
    assert len(comparison.calls) == 1


def test_a_warren_that_runs_on_an_inventory_s_host_is_refused(tmp_path):
    comparison = Comparison(tmp_path, None, sandbox=False)
    comparison.answers["_round_host"]["nodes"] = [4711]
    with pytest.raises(ResultsError, match=r"^Warren is running on localhost \(process 4711\)"):
        comparison.host.refuse_running_nodes()


def test_a_lost_host_stops_the_comparison_and_counts_against_neither_program(tmp_path):
    comparison = Comparison(tmp_path, lambda _spec: {"failed": True, "msg": "the host has not answered for 60 s"})
    assert comparison.run() == (
        "A round failed on localhost: the host has not answered for 60 s. To continue, add -e "
        f"resume={comparison.series.folder.name}."
    )
    assert comparison.series.attempts == []


def crash(sides, free=0.0):
    del sides["base"]
    side, manager = sides["new"], sides["new"]["sampler"]["rows"][0]
    side["error"], manager["ended"] = "CreateService failed with UNAVAILABLE", True
    side["sampler"]["sampler"]["free"] = {"value": free, "unit": "MB"}


def fails_to_start(sides):
    del sides["base"]
    sides["new"] |= {"records": {}, "sampler": {}, "cost": {}, "error": "write raft.db: no space left on device"}


@pytest.mark.parametrize("change", [crash, fails_to_start])
@pytest.mark.slow
def test_a_full_disk_is_not_warren_s_fault(tmp_path, change):
    comparison = changed(tmp_path, change)
    with pytest.raises(StoppedError, match=r"because the disk of .* was full\. Free disk space"):
        comparison.play()
    assert list(comparison.series.folder.glob("*/*/results.json")) == []


def test_a_crash_on_a_disk_with_room_is(tmp_path):
    assert changed(tmp_path, lambda sides: crash(sides, 900.0)).play()["new"]["judgement"]["verdict"] == "fail"


@pytest.mark.parametrize(("wrong", "verdict"), [(0, "not judged"), (1, "fail")])
def test_a_small_round_without_its_read_back_does_not_pass(tmp_path, wrong, verdict):
    def lose_read_back(sides):
        measurements = sides["new"]["records"][CHECKS]["measurements"]
        measurements["read_back"], measurements["timed"]["replies"]["wrong"] = None, wrong

    verdicts = {
        side: row["verdict"]
        for side, results in changed(tmp_path, lose_read_back).play().items()
        for row in results["judgement"]["objectives"]
        if row["id"] == "wrong-replies"
    }
    assert verdicts == {"base": "pass", "new": verdict}


def test_a_host_cannot_write_outside_a_run_s_folder(tmp_path):
    names = ("../../x.gz", "profiles/../../x.gz", "results.json", "/profiles/x.gz")
    comparison = changed(tmp_path, lambda sides: sides["new"].update(files=dict.fromkeys(names, "eA==")))
    assert comparison.play()["new"]["files"] == []
    assert list(tmp_path.rglob("x.gz")) == []


def test_secrets_reach_no_file(tmp_path):
    def leak(sides):
        sides["new"] |= {"error": "refused hunter2-hunter2", "log": ["got hunter2-hunter2"]}
        sides["new"]["files"] = {"samples/a-samples.csv": base64.b64encode(b"error\nhunter2-hunter2\n").decode()}

    comparison = changed(tmp_path, leak, variables={"registry_password": "hunter2-hunter2"})
    comparison.play()
    files = [path for path in comparison.series.folder.rglob("*") if path.is_file()]
    assert [path.name for path in files if b"hunter2" in path.read_bytes()] == []
    assert {"round.log", "a-samples.csv", "results.json"} <= {path.name for path in files}


def test_fixed_defects_judge_the_new_side_and_change_the_hollow_workers_of_both(tmp_path):
    comparison = changed(tmp_path, lambda _sides: None, fixed="reconnect")
    assert {name: document["run"]["fixed"] for name, document in comparison.play().items()} == {
        "base": [],
        "new": ["reconnect"],
    }
    assert all("reconnect" in side["workers"]["argv"] for side in comparison.specs[0]["sides"])


def test_the_obstacles_of_the_controller_name_this_machine(tmp_path):
    comparison = Comparison(tmp_path, None)
    comparison.answers["_round_host"]["obstacles"] = [("has one core", "use another")]
    assert [tuple(obstacle) for obstacle in comparison.host.obstacles()] == [
        ("this machine has one core", "use another")
    ]


@pytest.mark.parametrize(
    ("message", "shown"),
    [("warren_load_binary is empty.", "new_binary is empty."), ("No space.", "new_binary: No space.")],
)
def test_a_program_that_cannot_be_installed_is_named_by_its_option(tmp_path, message, shown):
    (tmp_path / "warren").write_text("#!/bin/sh\n")
    comparison = Comparison(tmp_path, None)
    comparison.answers["_program"] = {"failed": True, "msg": message}
    with pytest.raises(ResultsError) as refusal:
        comparison.host._install(SideProgram("new_binary", str(tmp_path / "warren")))
    assert str(refusal.value) == shown


def test_a_given_python_needs_no_libraries(tmp_path):
    comparison = Comparison(tmp_path, None, {"generator_python": "/my/python"})
    host = comparison.host
    assert (install_libraries(host._call, host._cluster, host._context), comparison.calls) == ("/my/python", [])


def test_a_failed_round_of_traces_does_not_fail_the_comparison(tmp_path):
    comparison = Comparison(tmp_path, lambda _spec: {"failed": True, "msg": "No space."})
    (comparison.series.folder / "logs").mkdir(exist_ok=True)
    comparison.rounds.trace(RoundBatch(comparison.series, comparison.rounds.load), ["ListServices"])
    assert [spec["trace"] for spec in comparison.specs] == [["ListServices"]]
    assert not (comparison.series.folder / TRACES).exists()


def test_an_installed_program_is_described_with_its_bare_version(tmp_path):
    (tmp_path / "warren").write_text("#!/bin/sh\n")
    comparison = Comparison(tmp_path, None)
    identity = {"path": "/programs/warren", "sha256": "ab" * 32, "dialect": "containers", "flags": {}}
    comparison.answers["_program"] = identity | {"changed": True, "version": "Warren version v1.6.0\nCommit: abc\n"}
    installed = comparison.host._install(SideProgram("new_binary", str(tmp_path / "warren")))
    assert installed == identity | {"version": "v1.6.0"}


def test_a_round_of_traces_stores_the_files_of_each_side_apart_from_the_runs(tmp_path):
    names = ("base", "new")
    sides = {name: {"error": "", "files": {"trace.json": base64.b64encode(name.encode()).decode()}} for name in names}
    comparison = Comparison(tmp_path, lambda _spec: {"sides": sides})
    (folder := comparison.series.folder).joinpath("logs").mkdir(exist_ok=True)
    comparison.rounds.trace(RoundBatch(comparison.series, comparison.rounds.load), ["ListServices"])
    traces = {path.parent: path.read_text() for path in folder.rglob("trace.json")}
    assert traces == {folder / TRACES / name: name for name in names}
