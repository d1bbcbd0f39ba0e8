# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The spread of a load over many nodes, the slowest node, and the offer of global services."""

from __future__ import annotations

import shlex
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.paths import COLLECTION
from ansible_collections.warren.load.plugins.plugin_utils.report import nodes, reports
from ansible_collections.warren.load.plugins.plugin_utils.report.banner import render
from ansible_collections.warren.load.plugins.plugin_utils.report.command import GLOBAL_EXAMPLE
from ansible_collections.warren.load.plugins.plugin_utils.report.content import content
from ansible_collections.warren.load.plugins.plugin_utils.report.html.page import charts
from ansible_collections.warren.load.plugins.plugin_utils.report.html.series import ChartedRun
from ansible_collections.warren.load.plugins.plugin_utils.report.terminal_summary import summary
from ansible_collections.warren.load.plugins.plugin_utils.run.end.assembly import assemble
from ansible_collections.warren.load.tests.support import documented

pytestmark = pytest.mark.usefixtures("plain_shell")

NAMES = [f"worker-{number}" for number in range(1, 101)]


@pytest.fixture
def piled(small):
    """150 containers on one of 10 nodes."""
    settings = {"warren_load_binary": "/builds/my warren", "warren_load_workers": "10", "replicas": "3", "hold": "1h"}
    settings |= {"warren_load_services": "50", "warren_load_services_file": "own.yml"}
    small["run"]["command"] = {"playbooks": ["playbooks/soak.yml"], "inventory": ["ours"], "settings": settings}
    small["measurements"]["await"] |= {"placement": {"worker-1": 150}, "nodes_ready": 10}
    return small


@pytest.fixture
def spread(small):
    """Three global services on 100 nodes, whose last containers ran after 6 to 14 s. Polls were 1 s apart."""
    small["run"] |= {"services": 3, "replicas": 100, "containers": 300, "per_node": 3}
    small["environment"]["clock_factor"] = 1.0
    small["measurements"]["await"] |= {
        "placement": dict.fromkeys(NAMES, 3),
        "nodes_ready": 100,
        "start_by_node": {name: 6.0 + place % 9 for place, name in enumerate(NAMES)},
        "create_to_running_resolution_max": {"value": 1.0, "unit": "s"},
        "scheduling_latency": {"min": {"value": 5.0, "unit": "s"}, "max": {"value": 5.0, "unit": "s"}},
    }
    return small


def facts(options):
    sections = {section.id: section for section in content(assemble(options)).figures}
    return {fact.name: fact.text for fact in sections["nodes"].facts}


def screen(report):
    return render(summary(report, "results/1/report.html")).splitlines()


def every_format(options, folder):
    document = assemble(options)
    files = {name: text.decode() for name, text in reports.files(document, folder, junit=False).items()}
    return ["\n".join(screen(content(document))), *(files[f"report.{kind}"] for kind in ("txt", "md", "html"))]


@pytest.mark.parametrize("folder", [documented.REPOSITORY, Path(COLLECTION, "starter")])
def test_the_offer_keeps_the_cluster_and_the_number_of_containers(piled, folder, monkeypatch):
    monkeypatch.chdir(folder)
    assert shlex.split(nodes.offer(assemble(piled))) == [
        *("ansible-playbook", "-i", "ours", "playbooks/load-small.yml"),
        *("-e", '{"warren_load_binary": "/builds/my warren"}', "-e", "warren_load_workers=10"),
        *("-e", f"services_file={GLOBAL_EXAMPLE}", "-e", "services=15"),
    ]


def test_in_any_other_folder_the_offer_uses_the_collection_s_files(piled, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    words = shlex.split(nodes.offer(assemble(piled)))
    assert words[3] == "warren.load.load_small"
    assert Path(words[-3].removeprefix("services_file=")).is_file()


def test_every_format_has_the_offer_on_one_line(piled, tmp_path):
    piled["run"]["command"]["settings"] = {}
    for text in every_format(piled, tmp_path):
        assert nodes.offer(assemble(piled)).startswith("ansible-playbook -i ours")
        assert nodes.offer(assemble(piled)) in text


@pytest.mark.parametrize(
    ("run", "awaited", "offered"),
    [
        ({}, {"placement": {"a": 140, "b": 10}}, True),
        ({}, {"placement": {"a": 120, "b": 30}}, False),
        ({}, {"nodes_ready": 1}, False),
        ({"per_node": 1}, {}, False),
    ],
)
def test_when_global_services_are_offered(piled, run, awaited, offered):
    piled["run"] |= run
    piled["measurements"]["await"] |= awaited
    assert any(finding.command for finding in content(assemble(piled)).findings) == offered


def test_nothing_is_offered_if_the_run_s_inventory_and_binary_are_unknown(piled):
    del piled["run"]["command"]
    assert not nodes.offer(assemble(piled))


def test_the_spread_counts_nodes_without_containers(piled):
    assert facts(piled) == {"Containers per Node": "10 nodes with 0 to 150 containers (median 0), 9 with none"}


def test_every_format_has_the_spread_and_the_slowest_node(spread, tmp_path):
    spread["measurements"]["await"]["start_by_node"]["worker-42"] = 31.0
    texts = every_format(spread, tmp_path)
    assert "Replicas per Service: 1 on each node" in texts[0]
    for text in texts:
        assert "100 nodes with 3 containers each" in text
        assert "worker-42 (31s, median 10s)" in text


@pytest.mark.parametrize(
    ("seconds", "awaited", "text"),
    [
        (19.0, {}, "none stands out (up to 19s)"),
        (19.5, {}, "worker-42 (19.5s, median 10s)"),
        (19.5, {"create_to_running_resolution_max": 2.0}, "none stands out (up to 19.5s)"),
        (24.0, {"scheduling_latency": {"min": 1.0, "max": 6.0}}, "none stands out (up to 24s)"),
        (None, {"not_running": 3}, "worker-42, on which no container ran"),
        (31.0, {"not_running": 1}, "unknown, because 1 container never ran"),
        (31.0, {"impossible": 1}, None),
        (31.0, {"start_by_node": None}, None),
    ],
)
def test_a_node_is_the_slowest_only_beyond_timers_scheduling_and_polling(spread, seconds, awaited, text):
    spread["measurements"]["await"]["start_by_node"]["worker-42"] = seconds
    spread["measurements"]["await"] |= awaited
    assert facts(spread).get("Slowest to Start") == text


def test_a_truncated_placement_gives_no_spread(spread):
    document = assemble(spread)
    document["truncated"] = [{"path": "measurements.await.placement", "kept": 100, "of": 5000}]
    assert not list(nodes.section(document))


def test_missed_deadlines_are_shown_by_node_only_if_they_add_up(spread):
    missed_by = {"heartbeats": {"worker-7": 3, "worker-8": 1, "worker-9": 0}, "polls": {"worker-7": 1}}
    spread["measurements"]["hollow"] = {"missed_deadlines": 5, "missed_by": missed_by}
    assert facts(spread)["Missed Deadlines"] == "5 on 2 nodes, most 4 (worker-7)"
    spread["measurements"]["hollow"]["missed_deadlines"] = 2
    assert "Missed Deadlines" not in facts(spread)


def test_a_hundred_real_workers_take_a_few_lines(spread):
    spread["measurements"]["resources"]["workers"] = [
        {"name": name, "cpu_share": 12.0 if name == "worker-5" else 2.0, "rss_peak": 20.0, "ended": True}
        for name in NAMES
    ]
    assert facts(spread)["Worker CPU"] == "median 2% of a core, most 12% of a core (worker-5)"
    ended = [finding.sentence for finding in content(assemble(spread)).findings if finding.id == "process-ended"]
    assert ended[4:] == ["worker-5 exited during the run. results.json has 95 more findings of this kind."]


def test_a_hundred_different_hosts_take_a_few_lines(spread):
    spread["environment"]["hosts"] = [{"name": name, "cpu_model": f"CPU of {name}"} for name in NAMES]
    silent = [{"host": name, "seconds": None, "reason": "it exited"} for name in NAMES]
    spread["measurements"]["containers"] = {"silent": silent}
    report = content(assemble(spread))
    assert sum(finding.id.startswith("containerd-silent") for finding in report.findings) == 5
    hosts = [fact.text for fact in report.environment if "host" in fact.name.lower()]
    assert hosts[6:] == ["worker-7, worker-8, worker-9, worker-10 and 90 more: see results.json"]


def test_the_charts_have_a_bar_for_each_node_and_mark_the_slow_ones(spread, tmp_path):
    spread["measurements"]["await"]["start_by_node"]["worker-42"] = 31.0
    spread["measurements"]["await"]["nodes_ready"] = 101
    found = {chart.id: chart.figure for chart in charts(ChartedRun(assemble(spread), tmp_path))}
    (placed,), (started,) = found["placement"]["data"], found["start-by-node"]["data"]
    assert placed["y"] == [3] * 100 + [0]
    assert (started["customdata"][0], started["y"][0], len(started["y"])) == ("worker-42", 31.0, 100)
    assert started["marker"]["color"].count(started["marker"]["color"][0]) == 1
    assert len(found["start-by-node"]["layout"]["xaxis"]["ticktext"]) == 10


def test_an_absurd_number_of_nodes_gives_no_spread(piled):
    piled["measurements"]["await"]["nodes_ready"] = 10**12
    assert nodes.containers_by_node(assemble(piled)) == []
