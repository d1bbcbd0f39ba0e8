# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The plan, the reports and the results say what kind of nodes ran."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.compare import conditions, run_summaries
from ansible_collections.warren.load.plugins.plugin_utils.measure import tested_nodes
from ansible_collections.warren.load.plugins.plugin_utils.report import banner, junit, markdown, terminal_summary
from ansible_collections.warren.load.plugins.plugin_utils.report.content import content
from ansible_collections.warren.load.plugins.plugin_utils.report.html.layout import report_page
from ansible_collections.warren.load.plugins.plugin_utils.results import migration
from ansible_collections.warren.load.tests.support import stored_runs
from ansible_collections.warren.load.tests.support.runs import Tasks, make_run


def node(name, kind, containerd, socket="", **labels):
    facts = {"name": name, "kind": kind, "pid": 1, "program": None, "labels": labels}
    return facts | {"_containerd_kind": containerd, "containerd": socket}


@pytest.mark.parametrize(
    ("kinds", "expected"),
    [
        ([], ""),
        (["embedded", "none"], "embedded"),
        (["external", "external"], "external"),
        (["embedded", "external"], "mixed"),
        (["none"], "none"),
    ],
)
def test_the_containerd_of_a_cluster(kinds, expected):
    assert tested_nodes.containerd([{"processes": [node("m", "manager", kind)]} for kind in kinds]) == expected


def test_the_plan_warns_of_nodes_that_do_not_run_as_shipped():
    hindered = [node(name, "worker", "external", containerd_obstacle="that needs root") for name in "ab"]
    assert list(tested_nodes.warnings([{"processes": hindered}])) == [
        "The embedded containerd is not tested on a, b, because that needs root."
    ]
    without = node("m", "manager", "none", embedded_containerd="yes")
    assert list(tested_nodes.warnings([{"processes": [without]}])) == [
        "The build embeds containerd, but none runs on m."
    ]


@pytest.fixture
def results(tmp_path):
    """Those of a hybrid node at the scale medium."""
    (tmp_path / "warren").write_bytes(b"WarrenAPI/ListContainers")
    tasks = Tasks(make_run(tmp_path, "steps: [{phase: create}]", scale="medium", binary=str(tmp_path / "warren")))
    hybrid = node("manager-1", "manager", "embedded", "/run/warren-containerd/containerd.sock")
    tasks.host.answers["host_info"] = {"host": {"name": "localhost", "machine": "a"}, "processes": [hybrid]}
    tasks.host.answers["preflight"] |= {"voters": ["manager-1"], "managers": [{"name": "manager-1"}]}
    tasks.load_test()
    return tasks.host.results


def test_every_report_says_what_ran(results, tmp_path):
    report = content(results)
    summary = banner.render(terminal_summary.summary(report))
    page = report_page(report, tmp_path).decode()
    files = [banner.render(banner.report_lines(report)), markdown.report_markdown(report), page]
    for text in (summary, *files, junit.report_output(results, "")):
        assert "embedded in Warren" in text
        assert "1 of 3 managers" in text
    assert report.headline.endswith(" (tested with 1 of 3 managers)")
    assert all("Using 1 manager instead of 3" in text for text in (*files, junit.report_output(results, "")))
    assert "Using 1 manager" not in summary
    assert results["environment"]["hybrid_nodes"] == 1
    assert {"label": "Cluster", "text": "sandbox: 1 hybrid node, 1 hollow worker"} in results["plan"]["facts"]


def test_runs_with_different_containerds_are_not_alike():
    def run(containerd):
        document = stored_runs.run(1)
        document["environment"] |= {"containerd": containerd} if containerd else {}
        return migration.migrate(document)

    old, external, embedded = map(run, ("", "external", "embedded"))
    assert conditions.differences(external, embedded) == ["Not the same containerd: external, now embedded."]
    assert "warren_load_external_containerd" in conditions.changed_settings_error([external, embedded])
    assert len({run_summaries.record(document).group for document in (old, external, embedded)}) == 3
    assert "containerd" not in old["environment"]
