# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Defaults that yield to the program and to the machine, and typed values that do not."""

from __future__ import annotations

import socket
import sys

import pytest
from ansible.parsing.dataloader import DataLoader
from ansible.template import Templar

from ansible_collections.warren.load.plugins.module_utils.api.known_defects import MANAGER_JOIN
from ansible_collections.warren.load.plugins.plugin_utils.deploy import program_sources
from ansible_collections.warren.load.plugins.plugin_utils.run import cluster_lookup
from ansible_collections.warren.load.plugins.plugin_utils.series import request
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster import addresses

DIGEST = "ab" * 32
CONTENT = {
    "containers": b"\x7fELF/warren.v1.WarrenAPI/ListContainers",
    "tasks": b"\x7fELF/warren.v1.WarrenAPI/ListTasks",
    "script": b"#!/bin/sh\n",
    "empty": b"",
}


@pytest.fixture(autouse=True)
def empty_host_cache(monkeypatch):
    """The lookup caches inventory variables by host name, and other tests use the same names."""
    monkeypatch.setattr(cluster_lookup, "_settled_cache", {})


@pytest.fixture
def programs(tmp_path):
    for name, content in CONTENT.items():
        (tmp_path / name).write_bytes(content)
    return {name: str(tmp_path / name) for name in CONTENT}


@pytest.fixture
def derive(tmp_path, monkeypatch):
    monkeypatch.setattr(cluster_lookup, "usable_cpus", lambda: 3)

    def run(managers=5, facts=None, **settings):
        names = [f"manager-{number}" for number in range(1, managers + 1)]
        hosts = {name: {"ansible_connection": "local", "ansible_host": "127.0.0.1"} for name in ("localhost", *names)}
        variables = {
            "warren_load_sandbox": True,
            "warren_load_state_dir": str(tmp_path / "state"),
            **{f"warren_load_{name.removeprefix('typed_')}": value for name, value in settings.items()},
            "ansible_connection": "local",
            "ansible_playbook_python": sys.executable,
            "groups": {"all": list(hosts), "managers": names, "generators": ["localhost"]},
            "hostvars": {name: own | (facts or {}).get(name, {}) for name, own in hosts.items()},
        }
        loader = DataLoader()
        return cluster_lookup.derive(variables, Templar(loader=loader, variables=variables), loader)

    return run


@pytest.mark.parametrize("scale", ["medium", "large", "massive", "custom"])
def test_every_scale_gets_the_managers_that_the_program_can_have(derive, programs, scale):
    new, old = (derive(scale=scale, replicas=3, binary=programs[dialect]) for dialect in ("containers", "tasks"))
    assert (new["errors"], new["manager_hosts"]) == ([], ["manager-1"])
    assert new["_notes"] == [f"Using 1 manager instead of 3. {MANAGER_JOIN.assumption}"]
    assert (old["errors"], len(old["manager_hosts"]), old["_notes"]) == ([], 3, [])


@pytest.mark.parametrize(("dialect", "fixed"), [("tasks", {}), ("containers", {"fixed": "manager-join"})])
def test_real_managers_that_would_starve_each_other_are_refused(derive, programs, monkeypatch, dialect, fixed):
    monkeypatch.setattr(cluster_lookup, "usable_cpus", lambda: 2)
    (error,) = derive(scale="medium", binary=programs[dialect], **fixed)["errors"]
    assert error.startswith("The scale medium has 3 managers, each of which needs a CPU, and this machine has 2")
    assert error.endswith("-e warren_load_managers=1")


def test_a_build_with_one_manager_needs_no_more_cpus_and_says_how_many_are_wanted(derive, programs, monkeypatch):
    monkeypatch.setattr(cluster_lookup, "usable_cpus", lambda: 2)
    found = derive(scale="medium", binary=programs["containers"])
    assert (found["errors"], found["manager_hosts"], found["_managers_wanted"]) == ([], ["manager-1"], 3)


@pytest.mark.parametrize(
    "settings", [{"typed_managers": 3}, {"fault_target": "leader"}, {"scale": "custom"}, {"binary": "simulator"}]
)
def test_two_cpus_keep_three_managers_that_are_asked_for_needed_or_cheap(derive, programs, monkeypatch, settings):
    monkeypatch.setattr(cluster_lookup, "usable_cpus", lambda: 2)
    found = derive(**{"scale": "medium", "binary": programs["tasks"], **settings})
    assert (len(found["manager_hosts"]), found["_notes"]) == (3, [])


def test_one_manager_by_default_or_by_choice_needs_no_note(derive, programs):
    assert derive(scale="small", binary=programs["containers"])["_notes"] == []
    assert derive(scale="medium", managers=1, sandbox=False, binary=programs["containers"])["_notes"] == []


def test_only_the_first_manager_of_an_inventory_is_used(derive, programs):
    found = derive(managers=3, sandbox=False, binary=programs["containers"])
    assert (found["errors"], found["manager_hosts"], len(found["_notes"])) == ([], ["manager-1"], 1)


def test_a_typed_count_is_refused_before_the_program_reaches_a_host(programs, tmp_path):
    hosts = {f"manager-{number}": {"ansible_connection": "local"} for number in (1, 2, 3)}
    variables = {
        "warren_load_sandbox": True,
        "warren_load_state_dir": str(tmp_path),
        "warren_load_managers": 3,
        "warren_load_binary": programs["containers"],
        "ansible_playbook_python": sys.executable,
        "groups": {"all": list(hosts), "managers": list(hosts)},
        "hostvars": hosts,
    }
    loader = DataLoader()
    (error,) = cluster_lookup.derive(variables, Templar(loader=loader, variables=variables), loader)["errors"]
    assert error.startswith("A cluster of 3 managers cannot be started")


@pytest.mark.parametrize("name", ["script", "empty"])
def test_a_file_that_does_not_show_its_dialect_is_asked_on_the_first_manager(derive, programs, name):
    assert len(derive(scale="medium", binary=programs[name])["manager_hosts"]) == 3
    facts = {"manager-1": {"binary_program": {"dialect": "containers"}}}
    found = derive(scale="medium", binary=programs[name], facts=facts)
    assert (found["errors"], found["manager_hosts"]) == ([], ["manager-1"])


def test_the_simulator_follows_a_typed_dialect(derive):
    found = derive(scale="medium", dialect="containers")
    assert (found["errors"], found["manager_hosts"]) == ([], ["manager-1"])


def test_the_dialect_of_a_path_with_an_architecture_and_of_a_download(tmp_path):
    (tmp_path / "warren-arm64").write_bytes(CONTENT["containers"])
    assert program_sources.dialect_of(f"{tmp_path}/warren-{{arch}}", None, tmp_path) == "containers"
    url = "https://example.com/warren"
    assert program_sources.dialect_of(url, DIGEST, tmp_path) == ""
    assert program_sources.dialect_of(url, "not a digest", tmp_path) == ""
    (tmp_path / DIGEST[:16]).mkdir()
    (tmp_path / DIGEST[:16] / "warren").write_bytes(CONTENT["tasks"])
    assert program_sources.dialect_of(url, DIGEST, tmp_path) == "tasks"


@pytest.mark.parametrize(("version", "dialect"), [("v1.6.0", "containers"), ("v1.0.2", "tasks"), ("nightly", "")])
def test_a_release_url_gives_the_dialect_until_the_program_is_downloaded(tmp_path, version, dialect):
    url = f"https://example.com/releases/download/{version}/warren"
    assert program_sources.dialect_of(url) == program_sources.dialect_of(url, DIGEST, tmp_path) == dialect
    (tmp_path / DIGEST[:16]).mkdir()
    (tmp_path / DIGEST[:16] / "warren").write_bytes(CONTENT["tasks"])
    assert program_sources.dialect_of(url, DIGEST, tmp_path) == "tasks"


def test_a_lost_worker_needs_one_manager_and_a_killed_leader_managers_that_join(derive, programs):
    for target in ("worker", "leader"):
        assert derive(fault_target=target, binary=programs["containers"])["errors"] == []
    (error,) = derive(fault_target="leader", fault="kill", binary=programs["containers"])["errors"]
    assert "add manager-join to warren_load_fixed" in error
    assert "start 3 managers" not in error


@pytest.mark.parametrize(
    ("base", "new", "typed", "expected"),
    [
        ("tasks", "containers", None, {"warren_load_managers": 1}),
        ("containers", "tasks", None, {"warren_load_managers": 1}),
        ("tasks", "tasks", None, {}),
        ("containers", "containers", None, {}),
        ("tasks", "containers", 3, {}),
    ],
)
def test_both_sides_of_a_comparison_get_the_same_managers(programs, tmp_path, base, new, typed, expected):
    sides = [request.SideProgram("binary", programs[name]) for name in (base, new)]
    assert request.manager_count_override(sides, typed, tmp_path) == expected


@pytest.mark.parametrize("base", ["containers", "tasks"])
def test_a_fixed_join_adds_no_managers_to_a_comparison(programs, tmp_path, base):
    sides = [request.SideProgram("binary", programs[name]) for name in (base, "containers")]
    assert request.manager_count_override(sides, None, tmp_path, ["manager-join"]) == {"warren_load_managers": 1}


def test_the_sandbox_moves_past_ports_that_are_in_use():
    with socket.create_server(("127.0.0.1", 0)) as server:
        used = server.getsockname()[1]
        first = used - addresses.PORTS_PER_NODE - 1  # the Raft port of the second manager
        assert addresses.free_port_base(first, 3) > used


def test_the_chosen_ports_yield_to_typed_ones(derive):
    facts = {"localhost": {"bring_up_port_base": 17100}}
    assert derive(facts=facts)["managers"][0]["api_address"] == "127.0.0.1:17100"
    assert derive(facts=facts, port_base=18000)["managers"][0]["api_address"] == "127.0.0.1:18000"


def test_a_downloaded_program_is_found_by_its_architectures_digest(derive, tmp_path):
    copy = tmp_path / "state/programs" / DIGEST[:16] / "warren"
    copy.parent.mkdir(parents=True)
    copy.write_bytes(CONTENT["containers"])
    found = derive(scale="medium", binary="https://example.com/warren-{arch}", binary_sha256={"amd64": DIGEST})
    assert found["manager_hosts"] == ["manager-1"]
