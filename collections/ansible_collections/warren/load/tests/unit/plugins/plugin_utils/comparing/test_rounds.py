# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The verdict on runs that were made side by side."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.comparing import two_sets
from ansible_collections.warren.load.plugins.plugin_utils.comparing.sets import RunSet
from ansible_collections.warren.load.tests.support import stored_runs

MACHINE = (1.0, 1.6, 0.8, 1.3, 2.1)  # how slow the machine is in each round
NOISE = (1.004, 0.997, 1.001, 0.995, 1.003)


def run(number, side, p50, p99=5.0, worst=10.0, overlap=1.0, series="ab-1"):
    document = stored_runs.run(2 * number + (side == "new"), version=side)
    times = {name: {"value": value, "unit": "ms"} for name, value in {"p50": p50, "p99": p99, "max": worst}.items()}
    turns = {"round": f"{series}/{number}", "overlap": {"value": overlap, "unit": "%"}}
    document["measurements"] = {"latency": {"response_time": times, "server_time": times, "turns": turns}}
    return document


def side(name, factor=1.0, **by_round):
    """Return five runs. Each keyword has one value for each round."""
    noise = NOISE if name == "new" else (1,) * 5
    documents = [
        run(at, name, factor * MACHINE[at] * noise[at], **{key: values[at] for key, values in by_round.items()})
        for at in range(5)
    ]
    return RunSet(documents, [stored_runs.RELEASED] * 5)


def compare(base, new, threshold=5):
    return two_sets.report(base, new, threshold, same_settings=True)


def outcome(report):
    return report.verdict, report.green


def test_pairs_cancel_the_machine():
    assert outcome(compare(side("base"), side("new"), 2)) == ("no change", True)
    report = compare(side("base"), side("new", 1.03), 2)
    assert outcome(report) == ("slower", False)
    assert report.summary["changes"][0]["percent"] == pytest.approx(3, abs=0.01)


def test_runs_of_different_series_are_not_paired():
    report = compare(side("base"), side("new", 1.03, series=["ab-2"] * 5), 2)
    assert outcome(report) == ("not enough runs", False)
    assert two_sets.PAIRED not in report.summary["notes"]


def test_a_round_with_a_broken_run_gives_no_values():
    base = side("base")
    broken = RunSet(base.documents[1:], base.folders[1:], ["run 1: Port in use."])
    change = compare(broken, side("new", 1.1)).summary["changes"][0]
    assert (change["verdict"], change["base"], len(change["new"])) == ("slower", list(MACHINE[1:]), 4)


@pytest.mark.parametrize(
    ("p99", "green"), [((40, 4, 30, 6, 25), True), ((8, 6, 30, 6, 25), True), ((40, 6, 11, 90, 12), False)]
)
def test_an_undecided_tail_blocks_only_if_it_clearly_doubled(p99, green):
    assert compare(side("base"), side("new", p99=p99)).green == green


@pytest.mark.parametrize(
    ("base", "new", "verdict"),
    [
        ((10, 10, 10, 10, 10), (10, 300, 10, 300, 10), "fails"),
        ((10, 10, 10, 10, 10), (10, 2000, 10, 10, 10), "not enough runs"),
        ((10, 10, 10, 10, 10), (10, 300, 80, 80, 10), "no change"),
        ((10, 900, 10, 700, 10), (10, 2000, 10, 800, 10), "no change"),
        ((300, 10, 300, 10, 10), (10, 300, 10, 300, 10), "no change"),
    ],
    ids=["repeated", "one long", "one short", "the machine", "both programs"],
)
def test_stalls(base, new, verdict):
    report = compare(side("base", worst=base), side("new", worst=new))
    assert outcome(report) == (verdict, verdict == "no change")
    assert ("stalled for up to" in report.sentence) != report.green


def test_sides_that_slow_each_other_do_not_pass():
    assert compare(side("base", overlap=(1, 90, 1, 60, 1)), side("new")).green
    report = compare(side("base", overlap=(50,) * 5), side("new"))
    assert not report.green
    assert "lower warren_load_latency_rate" in report.sentence
