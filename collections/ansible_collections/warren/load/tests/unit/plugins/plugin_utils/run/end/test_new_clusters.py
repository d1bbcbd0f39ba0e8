# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A capacity search goes down on new clusters."""

import json

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue.command_line import FROM_PARENT
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.findings import find
from ansible_collections.warren.load.plugins.plugin_utils.report.problems import problems
from ansible_collections.warren.load.plugins.plugin_utils.results.run_folders import run_folder
from ansible_collections.warren.load.tests.support.decisions import trial
from ansible_collections.warren.load.tests.support.runs import RUN_ID, Tasks, make_run

MEMORY = {"cause": "memory", "of": "warren", "evidence": "Manager memory was 1382 MB"}
UNMEASURED = ("manager-memory", "wrong-replies", "calls-refused", "writes-applied", "process-stability")


def searching(folder, *, limit=600, sizes=(1000,), ended="", facts=None, **settings):
    """Return the tasks of a search whose first cluster tries ``sizes``. Every cluster holds ``limit``."""
    folder.mkdir(exist_ok=True)
    objectives = folder / "objectives.yml"
    objectives.write_text(json.dumps([{"id": name, "disabled": True} for name in UNMEASURED]))
    tasks = Tasks(make_run(folder, "capacity", facts, objectives_file=str(objectives), **settings))

    def search(arguments):
        rows = [trial(size, *([MEMORY] if size > limit else [])) for size in sizes]
        given = {name: arguments[name] for name in ("dimension", "budget", "seconds")}
        return {"measurements": given | {"sizes": rows, "max_size": 20000, "ended": ended, "duration": 60.0}}

    def run_again(arguments):
        changes = arguments["settings"]
        size, given = changes["capacity_start"], {FROM_PARENT: [f"warren_load_{name}" for name in changes]}
        child = searching(folder / str(size), limit=limit, sizes=[size], facts=given, **changes)
        child.host.answers["_run_again"] = None
        child.host.answers.update(tasks.host.answers.get("of new clusters", {}))
        child.load_test()
        results = run_folder(changes["results_dir"], RUN_ID)
        (results / "results.json").write_text(json.dumps(child.host.results))
        return {}

    tasks.host.answers |= {"capacity": search, "_run_again": run_again}
    return tasks


def found(tasks):
    tasks.load_test()
    (printed,) = tasks.host.summaries
    return printed["measurements"]["capacity"]


@pytest.mark.parametrize("dimension", ["services", "replicas", "nodes", "rate"])
def test_each_size_below_an_overload_gets_a_new_cluster(tmp_path, dimension):
    tasks = searching(tmp_path, capacity_dimension=dimension)
    search = found(tasks)
    assert tasks.host.called("capacity")[0]["_stop_at_failure"]
    assert [row["size"] for row in search["sizes"]] == [1000, 500, 710, 600, 650]
    assert (search["holds"], search["fails_at"], search["ended"]) == (600, 650, "")
    assert not tasks.run().errors
    assert tasks.host.results["judgement"]["green"] == (dimension in ("services", "rate"))


@pytest.mark.parametrize("settings", [{"keep": True}, {"facts": {"cluster": {"kept_nodes": ["manager-1"]}}}])
def test_a_cluster_that_stays_is_not_replaced(tmp_path, settings):
    tasks = searching(tmp_path, limit=10, sizes=(1000, 500), **settings)
    assert found(tasks)["holds"] is None
    judgement = tasks.host.results["judgement"]
    assert (judgement["verdict"], judgement["green"]) == ("inconclusive", False)
    assert not tasks.host.called("capacity")[0]["_stop_at_failure"]
    assert not tasks.host.called("_run_again")


@pytest.mark.parametrize(
    ("more", "ended"),
    [({"capacity_budget": 90}, "the time budget of 1:30 ran out"), ({"ended": "manager-1 exited"}, "manager-1 exited")],
)
def test_a_search_that_is_over_gets_no_new_cluster(tmp_path, more, ended):
    tasks = searching(tmp_path, **more)
    assert (found(tasks)["ended"], tasks.host.called("_run_again")) == (ended, [])


@pytest.mark.parametrize(
    ("answers", "words"),
    [
        ({"_run_again": {"failed": True, "msg": "Use --vault-password-file."}}, "Use --vault-password-file."),
        ({"_run_again": {}}, "left no results"),
        ({"of new clusters": {"cleanup": {"failed": True, "msg": "no leader"}}}, "the phase cleanup failed"),
    ],
)
def test_trouble_on_a_new_cluster_is_not_green(tmp_path, answers, words):
    tasks = searching(tmp_path, sizes=(550, 1000))
    tasks.host.answers |= answers
    assert found(tasks)["holds"] == 550
    assert words in tasks.run().first_error
    assert not tasks.host.results["judgement"]["green"]


def test_a_miss_on_a_new_cluster_fails_the_build_and_names_its_run(tmp_path):
    tasks = searching(tmp_path, sizes=(550, 1000))
    leftovers = {"duration": 1.0, "services_left": 3, "containers_left": 0}
    tasks.host.answers["of new clusters"] = {"cleanup": {"measurements": leftovers}}
    assert found(tasks)["ended"] == "the run on a new cluster failed"
    document = tasks.host.results
    assert (document["judgement"]["verdict"], tasks.run().errors) == ("fail", [])
    (problem,) = problems(document, find(document))
    assert problem.title == "The cleanup left 3 records on the cluster."
    assert "new-clusters/740" in " ".join(problem.evidence)
