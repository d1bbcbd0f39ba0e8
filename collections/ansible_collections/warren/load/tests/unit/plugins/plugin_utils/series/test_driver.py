# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The order of a series, its record, and what it does when runs fail."""

import errno
import itertools
import json

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.results.results_error import ResultsError
from ansible_collections.warren.load.plugins.plugin_utils.series import driver, launch, record, request
from ansible_collections.warren.load.plugins.plugin_utils.series.driver import Driver
from ansible_collections.warren.load.plugins.plugin_utils.series.record import SIDE_BY_SIDE, Attempt, Series
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import SETTINGS
from ansible_collections.warren.load.tests.support import stored_runs

CLUSTER = {"name": "lab", "keep": False, "ours": True, "scenario_file": "", "services": 50}


class Bench:
    """A series whose runs write stored results, but for those whose number is in ``failing``."""

    def __init__(self, home, runs=3, failing=(), interrupt=0):
        self.programs = {side: request.SideProgram(f"{side}_binary", str(home / side)) for side in ("base", "new")}
        for side in self.programs:
            (home / side).write_text(side)
        identity = {program.option: program.identity() for program in self.programs.values()}
        self.series = Series.new(home, "ab", runs, 7, identity)
        self.failing, self.interrupt, self.given, self.said = failing, interrupt, [], []
        self.batches = []

    def play(self, starts, progress):
        if progress.number == self.interrupt:
            self.interrupt = 0
            raise KeyboardInterrupt
        self.batches.append([start.side for start in starts])
        self.given += [start.variables for start in starts]
        number = int(starts[0].log.name[:2])
        # In a round that breaks off, only the side that caused it gets results.
        for start in [start for start in starts if number in self.failing or start.side in self.failing][:1] or starts:
            document = stored_runs.run(2 * number + (start.side == "new"))
            if number in self.failing or start.side in self.failing:
                if len(starts) == 1:
                    (self.series.folder / start.side).mkdir(exist_ok=True)
                    error = '<testcase><error type="refused" message="Port in use."/></testcase>'
                    (self.series.folder / start.side / "junit.xml").write_text(error)
                    return 2
                document["run"]["phases"] = [{"name": "round", "status": "failed", "error": "Port in use."}]
            stored_runs.store(self.series.folder / start.side, document)
        return 0

    def run(self):
        return Driver(self.series, self.programs, driver.InProcess(self.play), self.said.append).run()


def test_the_order_is_balanced_random_and_only_grows(tmp_path):
    orders = set()
    for seed in range(30):
        order = Series.new(tmp_path, "ab", 8, seed, {}).order()
        assert all({*order[start : start + 2]} == {"base", "new"} for start in range(0, 16, 2))
        assert sum(place for place, side in enumerate(order) if side == "new") == sum(range(16)) / 2
        assert Series.new(tmp_path, "ab", 3, seed, {}).order() == order[:6]
        orders.add(tuple(order))
    assert len(orders) > 10


@pytest.mark.parametrize(("seconds", "runs"), [(20, 12), (60, 9), (100, 5), (3600, 5)])
def test_the_default_fits_20_minutes_within_limits(tmp_path, seconds, runs):
    series = Series.new(tmp_path, "ab", None, 1, {})
    while len(series.attempts) < len(order := series.order()):
        series.attempts.append(Attempt(order[len(series.attempts)], "run", "", seconds))
    assert len(series.attempts) == 2 * runs


@pytest.mark.parametrize(("seconds", "rounds"), [(10, 20), (19.5, 13), (21, 12), (600, 12)])
def test_the_default_rounds_fit_5_minutes_within_limits(tmp_path, seconds, rounds):
    series = Series.new(tmp_path, "ab", None, 1, {})
    series.method = SIDE_BY_SIDE
    while len(series.attempts) < len(order := series.order()):
        series.attempts += [Attempt(side, "run", "", seconds / 2) for side in order[len(series.attempts) :][:2]]
    assert len(series.attempts) == 2 * rounds


def test_a_stored_series_keeps_the_minimum_of_its_release(tmp_path):
    series = Series.new(tmp_path, "ab", None, 1, {})
    series.method = SIDE_BY_SIDE
    series.save()
    assert Series.find(tmp_path, "ab", series.id).runs == 12
    file = series.folder / "series.json"
    file.write_text(
        json.dumps({key: value for key, value in json.loads(file.read_text()).items() if key != "min_rounds"})
    )
    assert Series.find(tmp_path, "ab", series.id).runs == 6


def test_rounds_swap_sides_resume_and_are_repeated_if_they_break_off(tmp_path):
    bench = Bench(tmp_path, runs=4, failing=[3], interrupt=3)
    bench.series.method = SIDE_BY_SIDE
    with pytest.raises(KeyboardInterrupt):
        bench.run()
    bench.series = Series.find(tmp_path, "ab", "latest")
    assert bench.run() == ""
    assert all(sorted(batch) == ["base", "new"] for batch in bench.batches)
    assert [bench.batches[0], bench.batches[3]] == [bench.batches[1][::-1], bench.batches[4][::-1]]
    assert [variables["warren_load_seed"] for variables in bench.given[::2]] == [7, 8, 9, 9, 10]
    assert ("Port in use" in bench.said[2], " stopped" in bench.said[2]) == (True, True)
    sides = [bench.series.results(side) for side in ("base", "new")]
    assert sorted((len(run_set.documents), len(run_set.errors)) for run_set in sides) == [(4, 0), (4, 1)]
    assert bench.said[-1] == "round 4 of 4: base pass, new pass"


def test_each_run_gets_its_program_and_each_pair_a_seed(tmp_path):
    bench = Bench(tmp_path)
    assert bench.run() == ""
    assert [variables["warren_load_binary"] for variables in bench.given] == [
        str(tmp_path / side) for side in bench.series.order()
    ]
    assert [variables["warren_load_seed"] for variables in bench.given] == [7, 7, 8, 8, 9, 9]
    assert [line.endswith(" left") for line in bench.said] == [True] * 5 + [False]


@pytest.mark.parametrize("seeds", [[3 * 10**9, 3 * 10**9 + 1, 3 * 10**9 + 2], [2**32 - 1, 0, 1]])
def test_the_seeds_count_up_from_the_given_one_and_stay_valid_settings(tmp_path, seeds):
    bench = Bench(tmp_path)
    bench.series.seed = seeds[0]
    bench.run()
    assert [SETTINGS["seed"].parse(variables["warren_load_seed"]) for variables in bench.given[::2]] == seeds


def test_a_failed_run_is_named_and_repeated(tmp_path):
    bench = Bench(tmp_path, failing=[1])
    assert bench.run() == ""
    found = bench.series.results(bench.series.order()[0])
    assert (len(bench.given), len(found.documents), found.errors) == (7, 3, ["Port in use."])


def test_a_program_that_never_works_stops_the_series(tmp_path):
    bench = Bench(tmp_path, runs=10, failing=["new"])
    assert bench.run() == "The series stopped after 2 errors in a row."
    assert sum("Port in use" in line for line in bench.said) == 1
    assert len(bench.given) <= 4


def test_resuming_keeps_the_finished_runs_and_notices_a_new_build(tmp_path):
    bench = Bench(tmp_path, interrupt=4)
    with pytest.raises(KeyboardInterrupt):
        bench.run()
    for name in ("latest", bench.series.folder.name, str(bench.series.folder)):
        assert Series.find(tmp_path, "ab", name) == bench.series
    bench.series = Series.find(tmp_path, "ab", "latest")
    for side in bench.programs:
        (tmp_path / side).write_text("rebuilt")
    assert "_binary changed during the comparison" in bench.run()
    for side in bench.programs:
        (tmp_path / side).write_text(side)
    assert bench.run() == ""
    assert len(bench.given) == 6


@pytest.mark.parametrize("content", ["", "[]", '{"schema": 1, "kind": "ab"}', '{"schema": 2, "kind": "ab"}'])
def test_a_damaged_record_gets_a_sentence(tmp_path, content):
    (tmp_path / "ab-1").mkdir()
    (tmp_path / "ab-1/series.json").write_text(content)
    with pytest.raises(ResultsError, match=r"ab-1/series\.json is "):
        Series.find(tmp_path, "ab", "ab-1")
    with pytest.raises(ResultsError, match="name one of ab-1"):
        Series.find(tmp_path, "ab", "ab-2")


@pytest.mark.parametrize("given", [0, 1, -3, "2.5", "ten", "²", True, 10**6])
def test_a_wrong_number_of_runs(given):
    with pytest.raises(ResultsError, match=r"^runs is .*from 2 to 1000\.$"):
        request.parse_runs(given)


@pytest.mark.parametrize("source", ["", "/no/such/warren", "https://127.0.0.1/warren"])
def test_a_wrong_program_is_named_by_its_option(source):
    with pytest.raises(ResultsError, match=r"^new_binary is") as raised:
        request.SideProgram("new_binary", source).identity()
    assert "warren_load" not in str(raised.value)


def test_which_load_test_runs(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "mine.yml").touch()
    assert request.resolve_playbook("mine.yml", CLUSTER) == (str(tmp_path / "mine.yml"), {})
    assert request.resolve_playbook("", CLUSTER)[1] == {"warren_load_scenario_file": "quick"}
    assert request.resolve_playbook("", CLUSTER | {"services": 200})[1] == {"warren_load_scenario_file": "load"}
    assert request.resolve_playbook("", CLUSTER | {"scenario_file": "mine.yml"}) == ("warren.load.scenario", {})
    for start, name, end in itertools.product(("", "warren.load."), ("load-medium", "load_medium"), ("", ".yml")):
        assert request.resolve_playbook(start + name + end, CLUSTER) == ("warren.load.load_medium", {})
    for name in ("ab", "hosts-down", "load-tiny"):
        with pytest.raises(ResultsError, match="one of api-throughput, "):
            request.resolve_playbook(name, CLUSTER)


@pytest.mark.parametrize(
    ("changes", "running", "words"),
    [({"keep": True}, [], "keep"), ({"ours": False}, [], "warren_load_endpoint"), ({}, [{"labels": {}}], "is up")],
)
def test_ab_needs_a_new_cluster_for_each_run(changes, running, words):
    request.check_cluster("ab", CLUSTER, [{"labels": {"run": "yes"}}])
    with pytest.raises(ResultsError, match=words):
        request.check_cluster("ab", CLUSTER | changes, running)


def test_runs_inherit_the_command_line():
    options = {"inventory": ("a", "b c"), "extra_vars": ("x=1", "@v.yml"), "become": True, "ssh_common_args": "-o A=b"}
    assert launch.inherited_arguments(options | {"subset": None, "tags": ("all",)}) == [
        *("--become", "--inventory=a", "--inventory=b c", "--extra-vars=x=1", "--extra-vars=@v.yml"),
        "--extra-vars=_load_from_parent=",
        "--ssh-common-args=-o A=b",
    ]
    for prompt in ({"ask_vault_pass": True}, {"vault_ids": ["dev@prompt"]}):
        with pytest.raises(ResultsError, match="cannot ask for a password: use --vault"):
            launch.inherited_arguments(prompt)


def test_a_run_with_damaged_results_is_an_error_of_its_side(tmp_path):
    series = Bench(tmp_path).series
    (series.folder / "base/one").mkdir(parents=True)
    (series.folder / "base/one/results.json").write_text("{")
    verdict, error = driver._outcome(series.folder / "base", "one", 0, tmp_path / "log")
    assert (verdict, "results.json" in error) == ("", True)
    series.attempts.append(Attempt("base", "one", "", 1.0))
    results = series.results("base")
    assert (results.documents, len(results.errors)) == ([], 1)


def test_a_run_without_any_report_is_described_by_its_last_line(tmp_path):
    (tmp_path / "log").write_text("first\nKilled.\n")
    assert driver._outcome(tmp_path, "", 137, tmp_path / "log") == (
        "",
        "The run ended with exit code 137 and no results (Killed).",
    )


def test_a_series_that_cannot_be_read_is_not_resumed(tmp_path, monkeypatch):
    def deny(_path):
        raise OSError(errno.EACCES, "Permission denied")

    series = Bench(tmp_path).series
    series.save()
    monkeypatch.setattr(record.untrusted, "read_file", deny)
    with pytest.raises(ResultsError, match=r"cannot be read \(Permission denied\): name another series"):
        Series.find(tmp_path, "ab", series.folder.name)
