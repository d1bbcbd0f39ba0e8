# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Each check finds what it is about, and a healthy cluster has nothing wrong."""

from __future__ import annotations

import copy
import re
from typing import Any

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue.shell import split_error
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings import diagnosis
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.diagnosis import (
    ClusterSnapshot,
    diagnose,
    format_diagnosis,
    missing_data,
)


def process(name: str, kind: str, **values: Any) -> dict[str, Any]:
    row = {"name": name, "kind": kind, "pid": 7, "why": "", "rss": 30 << 20, "signs": {}, "page": "", "cpu_share": 3.0}
    return row | values


def sign(**lines: str) -> dict[str, dict[str, Any]]:
    return {name: {"count": 9, "last": line, "age": 42.0} for name, line in lines.items()}


HEALTHY: dict[str, Any] = {
    "managers": ["m1"],
    "workers": ["w1", "w2"],
    "hosts": {
        "m1": {"processes": [process("m1", "manager")], "ports": {"9090": "ours"}, "disk_free": 9 << 30},
        "w1": {"processes": [process("w1", "worker")], "disk_free": 9 << 30},
        "w2": {"processes": [process("w2", "worker")], "disk_free": 9 << 30},
    },
    "cluster": {
        "leader": "m1",
        "managers": [{"name": "m1", "reachable": True}],
        "voters": ["m1"],
        "workers_ready": ["w1", "w2"],
        "services": 2,
        "orphans": 0,
        "containers": {"running": 4},
        "node_list": [
            {"name": name, "status": "ready", "heartbeat_age": 2.0, "containers": {"running": 2}, "held": 2}
            for name in ("w1", "w2")
        ],
    },
}


def said(change: Any = lambda _picture: None) -> str:
    values = copy.deepcopy(HEALTHY)
    change(values)
    picture = ClusterSnapshot(**values)
    return format_diagnosis(diagnose(picture), missing_data(picture))


def found(change: Any) -> list[Any]:
    picture = copy.deepcopy(HEALTHY)
    change(picture)
    return [finding for findings in diagnose(ClusterSnapshot(**picture)).values() for finding in findings]


def row(picture: dict[str, Any], host: str) -> dict[str, Any]:
    return picture["hosts"][host]["processes"][0]


def test_a_healthy_cluster() -> None:
    assert found(lambda picture: None) == []
    assert "✗" not in said()
    assert said().count("✓") == 10


def test_what_could_not_be_seen_is_not_said_to_be_well() -> None:
    lines = said(lambda p: p.update(cluster={"msg": "nobody"})).splitlines()
    assert [line for line in lines if line[0] == "?"] == [
        "? Workers run and are registered: unknown, because the cluster does not answer",
        "? Containers are placed and run: unknown, because the cluster does not answer",
        "? Hosts run what Warren reports: unknown, because the cluster does not answer",
    ]
    lines = said(lambda p: row(p, "m1").update(pid=None, rss=None)).splitlines()
    assert [line for line in lines if line[0] == "?"] == [
        "? Managers keep up, and disks have room: unknown, because m1 was not found",
        "? Memory is within the guide's limits: unknown, because m1 was not found",
        "? Metrics and profiles are available: unknown, because m1 was not found",
    ]
    lines = said(lambda p: p.update(hosts={host: {"error": "refused"} for host in p["hosts"]})).splitlines()
    assert [line for line in lines if line[0] == "✓"] == ["✓ There is a leader", "✓ Containers are placed and run"]


def test_nodes_can_have_other_names_than_their_hosts() -> None:
    """As that of a manager in Warren's hybrid mode, which somebody else started."""
    assert found(lambda picture: picture["cluster"]["node_list"][1].update(name="manager-1")) == []


CASES: dict[str, tuple[Any, str, str, str]] = {
    "host": (lambda p: p["hosts"].update(w2={"error": "refused"}), "hosts", "w2 cannot be reached", "you can log in"),
    "manager": (
        lambda p: row(p, "m1").update(pid=None, last_words=["bye"]),
        "managers",
        "on m1 is not running",
        "cluster-up",
    ),
    "used data": (
        lambda p: row(p, "m1").update(pid=None, signs=sign(bootstrap="bootstrap only works")),
        "managers",
        "is not running",
        "wipe=true",
    ),
    "worker": (lambda p: row(p, "w1").update(pid=None), "workers", "worker on w1 is not running", "cluster-up"),
    "no containerd": (
        lambda p: row(p, "w1").update(pid=None, signs=sign(containerd="failed to dial")),
        "workers",
        "is not running",
        "containerd and runc",
    ),
    "not registered": (lambda p: p["cluster"]["node_list"].pop(), "workers", "w2 is not registered", "log"),
    "manager on loopback": (
        lambda p: row(p, "m1").update(pid=None, why="it uses 127.0.0.1:8080", servers=["127.0.0.1:8080"]),
        "managers",
        "No manager was found at the address",
        "warren_load_api_address=127.0.0.1:8080 for its host, and list that host in the group generators",
    ),
    "manager out of reach": (
        lambda p: p.update(cluster={"msg": "No.", "_symptom": {"text": "No"}, "_causes": "A VPN may be in the way."}),
        "leader",
        "does not answer",
        "A VPN",
    ),
    "no firewall": (
        lambda p: p.update(unguarded={"what": "It is gone.", "remedy": "Restore it."}),
        "firewall",
        "gone",
        "Restore",
    ),
    "no leader": (lambda p: p["cluster"].update(leader=None), "leader", "has no leader", "majority"),
    "no answer": (lambda p: p.update(cluster={"msg": "nobody"}), "leader", "does not answer", "managers"),
    "busy": (lambda p: row(p, "m1").update(cpu_share=99.0), "load", "m1 is short of CPU", "a smaller load"),
    "full disk": (
        lambda p: p["hosts"]["m1"].update(disk_free=1 << 20, disk_used=99.0),
        "disk",
        "disk of m1 is nearly full",
        "Free some space",
    ),
    "memory": (lambda p: row(p, "m1").update(rss=600 << 20), "memory", "m1 uses more memory than", "capture-profiles"),
    "old heartbeat": (
        lambda p: p["cluster"]["node_list"][0].update(heartbeat_age=44.0),
        "nodes",
        "w1 sent no heartbeat",
        "leader",
    ),
    "clock": (lambda p: p["cluster"]["node_list"][0].update(heartbeat_age=-60.0), "clock", "future", "NTP"),
    "not scheduled": (lambda p: p["cluster"].update(workers_ready=[]), "scheduler", "no ready worker", "workers"),
    "one node": (
        lambda p: [
            each.update(containers={"running": n}) for each, n in zip(p["cluster"]["node_list"], (9, 0), strict=True)
        ],
        "placement",
        "All 9 containers are on one node",
        "how the scheduler breaks ties",
    ),
    "orphans": (lambda p: p["cluster"].update(orphans=7), "orphans", "7 container records", "cleanup"),
    "pull": (
        lambda p: (
            row(p, "w1").update(signs=sign(pull="Task 4f1a failed to pull image: nginx")),
            p["cluster"].update(ended={"4f1a": 7.0, "00aa": 8.0}),
        ),
        "containers",
        "w1 cannot pull its image",
        "full image name",
    ),
    "crash loop": (
        lambda p: p["cluster"].update(ended={"4f1a": 7.0, "00aa": 8.0, "00ab": 9.0, "old": 300.0}),
        "containers",
        "Containers keep ending: 3 containers that were created in the last 60 s",
        "must keep running",
    ),
    "silent containerd": (
        lambda p: p["hosts"]["w1"].update(containers={"silent": "connection refused", "remedy": "Start containerd."}),
        "containerd",
        "containerd on w1 does not answer",
        "Start containerd",
    ),
    "unreadable ctr": (
        lambda p: p["hosts"]["w1"].update(containers={"unreadable": "TASK PID STATE"}),
        "containerd",
        "The output of ctr on w1 cannot be parsed",
        "ctr version",
    ),
    "stopped containers": (
        lambda p: p["hosts"]["w1"].update(containers={"running": 2, "stopped": 16}),
        "containers",
        "Stopped containers pile up on w1",
        "cleanup",
    ),
    "containers that nobody knows": (
        lambda p: p["hosts"]["w1"].update(containers={"running": 10, "stopped": 0}),
        "orphans",
        "w1 runs containers of which Warren has no record",
        "orphans=remove",
    ),
    "containers that do not run": (
        lambda p: p["hosts"]["w1"].update(containers={"running": 0, "stopped": 2}),
        "containers",
        "w1 runs fewer containers than Warren reports",
        "log",
    ),
    "heartbeat error": (
        lambda p: (
            row(p, "w2").update(signs=sign(heartbeat="Heartbeat error: x")),
            p["cluster"]["node_list"][1].update(heartbeat_age=35.0),
        ),
        "workers",
        "Heartbeats of w2 failed",
        "leader",
    ),
    "no profiles": (
        lambda p: row(p, "w1").update(page="refused"),
        "profiles",
        "w1 serves no profiles",
        "--enable-pprof",
    ),
    "port": (
        lambda p: p["hosts"]["m1"]["ports"].update({"9090": "other"}),
        "ports",
        "another program",
        "another port",
    ),
    "bare host": (
        lambda p: p["hosts"]["w1"].update(runtime="it lacks runc"),
        "containerd",
        "No container can start on w1",
        "Install the packages",
    ),
}


def test_hosts_with_the_same_trouble_are_one_finding() -> None:
    def stop(picture: dict[str, Any]) -> None:
        for name in ("w1", "w2"):
            row(picture, name).update(pid=None, why="no such process is running on the host")

    (finding,) = found(stop)
    assert finding.what == "2 workers are not running: w1, w2."
    assert finding.how == "w1: No such process is running on the host."


def test_an_old_line_in_a_log_is_no_present_trouble() -> None:
    old = sign(pull="Task 4f1a failed to pull image: nginx", heartbeat="Heartbeat error: x")

    def change(picture: dict[str, Any]) -> None:
        row(picture, "w1").update(signs=old)
        picture["cluster"].update(ended={"00aa": 300.0})

    assert found(change) == []


@pytest.mark.parametrize("case", CASES)
def test_what_is_wrong_is_said_with_how_it_is_known_and_what_to_do(case: str) -> None:
    change, check, what, remedy = CASES[case]
    (finding,) = [each for each in found(change) if each.check == check]
    assert what in finding.what
    assert finding.how
    assert remedy in finding.remedy
    assert all(sentence.endswith(".") for sentence in (finding.what, split_error(finding.remedy)[0]))


@pytest.mark.parametrize("ours", [True, False])
@pytest.mark.parametrize("case", CASES)
def test_a_wipe_is_advised_only_for_a_lost_manager_and_says_what_goes(case: str, ours: bool) -> None:
    for finding in found(lambda p: (CASES[case][0](p), p.update(ours=ours))):
        if "wipe" in finding.remedy or "empty data" in finding.remedy:
            assert "is not running" in finding.what or "has no leader" in finding.what
            assert "services" in finding.remedy


def test_the_port_of_a_manager_that_was_not_found_is_not_called_another_programs() -> None:
    findings = found(lambda p: (row(p, "m1").update(pid=None), p["hosts"]["m1"]["ports"].update({"9090": "other"})))
    assert [finding.check for finding in findings] == ["managers"]


@pytest.mark.parametrize("symptom", ["disk", "panic"])
def test_a_crashed_manager_of_the_sandbox_is_restarted_without_a_wipe(symptom: str) -> None:
    findings = found(
        lambda p: (row(p, "m1").update(pid=None, signs=sign(**{symptom: "line"})), p.update(embedded=True))
    )
    (remedy,) = [finding.remedy for finding in findings if finding.check == "managers"]
    assert split_error(remedy)[1].endswith(("cluster-up.yml", "cluster_up"))


@pytest.mark.parametrize(("running", "checks"), [(2, []), (7, ["orphans"]), (0, ["containers"])])
def test_hosts_are_compared_with_nodes_of_other_names(running: int, checks: list[str]) -> None:
    def change(picture: dict[str, Any]) -> None:
        for node, count in zip(picture["cluster"]["node_list"], (2, running), strict=True):
            picture["hosts"][node["name"]]["containers"] = {"running": count, "stopped": 0}
            node["name"] += "-node"

    assert [finding.check for finding in found(change)] == checks


@pytest.mark.parametrize("name", ["disk", "leader_changes", "heartbeat"])
def test_a_line_of_a_log_shows_its_age(name: str) -> None:
    assert "line (at least 42 s ago)" in said(lambda p: row(p, "m1").update(signs=sign(**{name: "line"})))


def test_each_reason_for_a_silent_host_is_a_finding() -> None:
    silent = {f"x{n}": {"error": f"ssh: connect to host 192.0.2.{n} port 22: No route"} for n in range(1, 5)}
    findings = found(lambda p: p["hosts"].update(silent, y={"error": "no Python", "reached": True}))
    assert [(finding.what, finding.how) for finding in findings] == [
        ("x[1:4] cannot be reached.", "No route."),
        ("y cannot be read.", "no Python."),
    ]


def test_hosts_that_were_not_inspected_are_unknown_and_no_problem() -> None:
    text = said(lambda p: p.update(uninspected=["w9"]))
    assert "? Hosts can be reached: unknown, because w9 is not inspected with warren_load_endpoint" in text
    assert [line for line in text.splitlines() if line[0] != "?"] == [
        "✓ There is a leader",
        "✓ Containers are placed and run",
    ]


@pytest.mark.parametrize("signs", [{}, sign(panic="panic: x"), sign(disk="no space"), sign(in_use="in use")])
@pytest.mark.parametrize("embedded", [False, True])
def test_a_manager_on_a_host_starts_again_only_without_its_data(signs: dict[str, Any], embedded: bool) -> None:
    first, *_others = found(lambda p: (row(p, "m1").update(pid=None, signs=signs), p.update(embedded=embedded)))
    command = split_error(first.remedy)[1]
    assert "cluster-up" in command.replace("_", "-")
    assert command.endswith("-e wipe=true") != embedded


@pytest.mark.parametrize("name", CASES)
def test_no_playbook_is_offered_to_restart_the_nodes_of_somebody_else(name: str) -> None:
    for finding in found(lambda p: (CASES[name][0](p), p.update(ours=False))):
        assert not re.search(r"cluster.down|cluster_up|(with|run) cluster-up", finding.remedy)


@pytest.mark.parametrize(
    ("change", "words"),
    [
        (lambda p: p.update(provider="lima", hosts=p["hosts"] | {"w2": {"error": "refused"}}), "Run hosts-up"),
        (lambda p: row(p, "w1").update(pid=None, signs=sign(certificate="x509")), "another cluster's certificates"),
        (lambda p: row(p, "w1").update(pid=None, signs=sign(not_leader="no")), "connect the worker to the leader"),
        (lambda p: p["cluster"].update(node_list=[]), "No worker is registered."),
        (
            lambda p: p["cluster"]["managers"].append({"name": "m2", "reachable": False}),
            "m2 is not reachable on the API port.",
        ),
    ],
)
def test_a_fault_is_named_with_its_own_remedy(change, words) -> None:
    assert words in " ".join(said(change).split())


def test_late_heartbeats_to_a_follower_are_cured_by_the_leader() -> None:
    values = copy.deepcopy(HEALTHY)
    row(values, "w1").update(signs=sign(not_leader="not the leader"))
    assert "connect them to the leader" in diagnosis._heartbeat_remedy(ClusterSnapshot(**values))


def test_a_log_from_the_journal_is_named_with_its_command() -> None:
    values = copy.deepcopy(HEALTHY)
    row(values, "m1").update(log_file="journal:warren.service")
    row(values, "w1").update(log_file="/var/log/warren.log")
    assert diagnosis.journald_notes(ClusterSnapshot(**values)) == [
        "- The log of m1 came from the journal: journalctl -u warren.service"
    ]


def test_a_heartbeat_that_was_never_recorded_has_no_age() -> None:
    text = said(lambda picture: picture["cluster"]["node_list"][0].update(status="down", heartbeat_age=None))
    assert "No heartbeat is recorded" in text
    assert " s old" not in text
