# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Known defects in comparisons: relapses, repairs, and warren_load_fixed."""

from __future__ import annotations

from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import DEFECTS, Defect
from ansible_collections.warren.load.plugins.module_utils.records.measurements.defects import DefectRow
from ansible_collections.warren.load.plugins.plugin_utils.compare.reports import two_runs, two_sets
from ansible_collections.warren.load.plugins.plugin_utils.compare.run_summaries import record
from ansible_collections.warren.load.plugins.plugin_utils.compare.sets import RunSet
from ansible_collections.warren.load.plugins.plugin_utils.compare.thresholds import Threshold
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render, report_lines
from ansible_collections.warren.load.tests.support.documents import document_with
from ansible_collections.warren.load.tests.support.stored_runs import run

ROWS = {
    "S": {"state": "seen", "count": 1, "of": 2},
    "B": {"state": "seen", "count": 90, "of": 90},
    "A": {"state": "absent", "count": 0, "of": 1},
    "R": {"state": "absent", "count": 0, "of": 1},
    "0": {"state": "not tested", "count": 0, "of": 1},
    "D": {"state": "not tested", "doubtful": True},
    "?": {"state": "not tested"},
}


def side(states, names=("placement",), *, listed=False):
    """A run for each letter of ROWS. "R" is the first defect's reproducer, and "A" and "-" are of earlier releases."""
    documents = [run(at, settings={}, marks=["hollow"]) for at in range(len(states))]
    for document, state in zip(documents, states, strict=True):
        if state != "-":
            document["measurements"]["defects"] = dict.fromkeys(names, DefectRow(**ROWS[state], note=""))
        if state == "R":
            document["environment"]["reproduces"] = names[0]
        if listed:
            document["run"] |= {"fixed": list(names), "settings": {"fixed": list(names)}}
            entries, verdict = document["judgement"]["objectives"], {"S": "fail", "A": "pass"}.get(state, "not judged")
            own = {"direction": "equal", "verdict": verdict, "value": int(state == "S"), "limit": 0}
            entries += [entries[0] | own | {"id": f"fixed-{name}", "defect": name} for name in names]
    return RunSet(documents, [Path("/runs", document["run"]["id"]) for document in documents])


def outcome(base, new):
    """Return the comparison's verdict, and the first defect's verdict and JUnit state."""
    report = two_sets.report(base, new, Threshold())
    assert report.green == (report.verdict == "no change")
    assert [case.name for case in report.suite.cases if case.name.startswith("fixed-")] == []
    case = next(case for case in report.suite.cases if case.classname == "warren.load.defects")
    return report.verdict, report.summary["defects"][0]["verdict"], case.state


def text(report):
    return " ".join(render(report_lines(report, "")).split())


@pytest.mark.parametrize(
    ("base", "new", "expected"),
    [
        ("AAAA", "SSSA", ("fails", "relapsed", "failure")),
        ("SSS?", "AAAA", ("no change", "not seen", "passed")),
        ("SSS", "RRR", ("no change", "repaired", "passed")),
        ("SSS", "000", ("no change", "not seen", "passed")),
        ("000", "SSS", ("fails", "relapsed", "failure")),
        ("SSSS", "SSSS", ("no change", "no change", "passed")),
        ("AAAA", "AAAA", ("no change", "no change", "passed")),
        ("AAAA", "SS??", ("fails", "relapsed", "failure")),
        ("A" * 12, "SA" * 6, ("fails", "relapsed", "failure")),
        ("AAAAAS", "SSSSSS", ("fails", "relapsed", "failure")),
        ("AAAA", "SAAA", ("no change", "undecided", "skipped")),
        ("AAAA", "AAA?", ("no change", "no change", "passed")),
        ("SSSS", "AAA?", ("no change", "not seen", "passed")),
        ("SSSS", "A???", ("no change", "undecided", "skipped")),
        ("AAAA", "????", ("invalid", "not ruled out", "failure")),
        ("A???", "????", ("no change", "undecided", "skipped")),
        ("AAAA", "----", ("no change", "undecided", "skipped")),
        ("AAAS", "SSSS", ("no change", "undecided", "skipped")),
        ("AAAAA?", "SSSSSS", ("fails", "relapsed", "failure")),
        ("SSSS", "????", ("no change", "undecided", "skipped")),
        ("----", "SSSS", ("no change", "undecided", "skipped")),
    ],
)
def test_a_defect_is_compared_by_its_share_of_the_runs_that_tested_it(base, new, expected):
    assert outcome(side(base), side(new)) == expected


def test_a_run_that_broke_off_hides_no_relapse():
    base = side("AAA")
    base.broken, base.errors = side("?").documents, ["timed out"]
    assert outcome(base, side("SSS"))[1] == "relapsed"


@pytest.mark.parametrize("base_lists_it", [False, True])
@pytest.mark.parametrize(
    ("new", "expected"),
    [
        ("SSS", ("fails", "not fixed", "failure")),
        ("AAS", ("fails", "not fixed", "failure")),
        ("AAA", ("no change", "not seen", "passed")),
        ("AAD", ("invalid", "not ruled out", "failure")),
        ("???", ("no change", "undecided", "skipped")),
    ],
)
def test_the_list_judges_only_the_new_side(new, expected, base_lists_it):
    assert outcome(side("SSS", listed=base_lists_it), side(new, listed=True)) == expected


@pytest.mark.parametrize(
    ("names", "base", "new", "verdict"),
    [
        (["start-panic"], "000000", "SSSS00", "no change"),
        (["start-panic"], "0" * 12, "S" * 12, "more frequent"),
        (["start-panic"], "S" * 12, "0" * 12, "not seen"),
        (["start-panic"], "S" * 12, "R" * 12, "repaired"),
        (["race"], "000000", "00000B", "no change"),
        (["race"], "000000", "SSSSS0", "more frequent"),
        (["race", "other"], "000000", "SSSSS0", "no change"),
        (["race"], "SSSSSS", "00000S", "rarer"),
        (["race"], "??????", "SSSSSS", "undecided"),
    ],
)
def test_rare_defects_share_one_percent(monkeypatch, names, base, new, verdict):
    for name in ("race", "other"):
        monkeypatch.setitem(DEFECTS, name, Defect(name, "it races", name, rare=True))
    overall = "fails" if verdict == "more frequent" else "no change"
    assert outcome(side(base, names), side(new, names))[:2] == (overall, verdict)


def test_the_verdict_names_relapses_and_repairs():
    old, repaired = (side(states, ("placement", "heartbeats")) for states in ("SSS", "RRR"))
    assert two_sets.report(repaired, old, Threshold()).sentence.startswith("The defect placement is back.")
    report = two_sets.report(old, repaired, Threshold())
    assert "The defect placement is repaired. The defect heartbeats is no longer seen." in report.sentence
    assert "warren_load_fixed=placement " in text(report)
    assert "run qualify.yml with part=heartbeats " in text(report)


@pytest.mark.parametrize("name", ["placement", "records"])
def test_the_list_keeps_runs_comparable_and_in_one_history(name):
    base, new = side("S", [name]).documents[0], side("A", [name], listed=True).documents[0]
    assert (record(base).group, record(base).readings) == (record(new).group, record(new).readings)
    base["audit"] = new["audit"] = {}
    found = two_runs.compare(document_with(base), document_with(new))
    assert (found.differences, bool(found.remarks)) == ([], name == "records")
    assert f"({name}) seen absent" in text(two_runs.report(found))
