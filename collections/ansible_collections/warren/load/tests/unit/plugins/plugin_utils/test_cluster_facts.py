# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import json
import re
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.warren.load.plugins.plugin_utils._run.cluster_lookup import FOUND_ONCE, SETTLED
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster_facts import derive
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import SHORT_NAMES
from ansible_collections.warren.load.plugins.plugin_utils.settings.inventory import Surroundings
from ansible_collections.warren.load.plugins.plugin_utils.settings.topology import SCALES
from ansible_collections.warren.load.plugins.plugin_utils.settings.values import Public

MANAGERS = [f"manager-{number}" for number in range(1, 6)]


def facts(
    values: dict[str, Any] | None = None,
    *,
    groups: dict[str, list[str]] | None = None,
    running: list[dict[str, Any]] | None = None,
    host_vars: dict[str, dict[str, Any]] | None = None,
    host: str = "localhost",
    local: bool = True,
    files: tuple[str, ...] = (),
    **more: Any,
) -> dict[str, Any]:
    around = Surroundings(
        host=host,
        local=local,
        groups=groups or {"managers": MANAGERS, "workers": [], "generators": ["localhost"]},
        host_vars=host_vars or {},
        environment=more.pop("environment", {"HOME": "/home/me"}),
        playbook_python="/usr/bin/python3",
        requirements=more.pop("requirements", ["grpcio>=1.62"]),
        results_home="/repo/results",
        running=lambda directory: running or [],
        is_file=lambda path: path in files,
        **more,
    )
    return derive(Public({"warren_load_sandbox": True, **(values or {})}, said=tuple(SHORT_NAMES)), around)


def manager(labels: dict[str, str]) -> dict[str, Any]:
    return {"node": "manager-1", "name": "manager-1", "pid": 7, "labels": {"role": "manager", **labels}}


@pytest.mark.parametrize(
    ("scale", "managers", "workers", "dialect", "tls"),
    [
        ("small", 1, 2, "containers", "tls"),
        ("medium", 3, 5, "tasks", "plaintext"),
        ("large", 3, 10, "tasks", "plaintext"),
        ("massive", 3, 100, "tasks", "plaintext"),
    ],
)
def test_sandbox_follows_the_scale(scale: str, managers: int, workers: int, dialect: str, tls: str) -> None:
    found = facts({"scale": scale})
    assert found["errors"] == []
    assert [len(found["manager_hosts"]), found["hollow_workers"], found["dialect"], found["tls"]] == [
        managers,
        workers,
        dialect,
        tls,
    ]


@pytest.mark.parametrize(
    ("given", "calls", "rate", "seconds"),
    [
        ({}, 1000, 1000 / 60, 60),
        ({"calls": 600}, 600, 10, 60),
        ({"rate": 50}, 3000, 50, 60),
        ({"seconds": "2m"}, 1000, 1000 / 120, 120),
        ({"calls": 600, "rate": 5}, 600, 5, 120),
        ({"calls": 600, "seconds": 10}, 600, 60, 10),
        ({"rate": 5, "seconds": 10}, 50, 5, 10),
        ({"arrivals": "ramp", "rate": 50}, 1500, 50, 60),
        ({"arrivals": "steps"}, 1000, 1000 / 60 / 0.6, 60),
    ],
)
def test_two_of_calls_rate_and_seconds_make_the_third(given, calls, rate, seconds):
    found = facts({f"warren_load_latency_{name}": value for name, value in given.items()})
    assert found["errors"] == []
    assert found["latency_calls"] == calls
    assert (found["latency_rate"], found["latency_seconds"]) == pytest.approx((rate, seconds))


def test_all_three_of_them_are_one_too_many():
    given = {f"warren_load_latency_{name}": 10 for name in ("calls", "rate", "seconds")}
    (error,) = facts(given)["errors"]
    assert error.endswith("any two of these determine the third, so leave one out.")


def test_what_comes_beforehand_is_short_beside_what_counts():
    names = ("latency_calibration", "latency_warm_up")
    assert [facts({})[name] for name in names] == [2, 2]
    assert [facts({"warren_load_latency_seconds": 10})[name] for name in names] == [0.5, 0.5]
    assert [facts({"warren_load_latency_warm_up": given})["latency_warm_up"] for given in (0, "0", "1m")] == [0, 0, 60]


def test_a_faster_clock_needs_less_time():
    assert facts({"warren_load_clock_factor": 10})["latency_seconds"] == pytest.approx(6)


def test_more_calls_from_medium_on() -> None:
    found = [facts({"scale": scale}) for scale in ("small", "medium", "large", "massive")]
    assert [one["latency_calls"] for one in found] == [1000, 3000, 3000, 3000]
    assert [one["latency_seconds"] for one in found] == pytest.approx([60, 120, 120, 120])
    assert [one["latency_rate"] for one in found] == pytest.approx([1000 / 60, 25, 25, 25])
    given = facts({"scale": "large", "warren_load_latency_calls": 5, "warren_load_latency_rate": 7.5})
    assert [given["latency_calls"], given["latency_rate"]] == [5, 7.5]


@pytest.mark.parametrize(
    ("given", "methods"),
    [
        (None, ["ListServices:1"]),
        ("ListServices:8, GetService,UpdateService:1", ["ListServices:8", "GetService:1", "UpdateService:1"]),
        (["ListNodes", "DeleteSecret:2"], ["ListNodes:1", "DeleteSecret:2"]),
    ],
)
def test_methods(given: Any, methods: list[str]) -> None:
    found = facts({"warren_load_latency_methods": given})
    assert (found["errors"], found["latency_methods"]) == ([], methods)


@pytest.mark.parametrize("given", ["CreateService", "ListNodes:0", ["ListNodes", "ListNodes"], {"ListNodes": 3}, 7])
def test_methods_that_are_none(given: Any) -> None:
    (error,) = facts({"warren_load_latency_methods": given})["errors"]
    assert error.startswith("warren_load_latency_methods: ")


def test_a_slow_creation_has_the_time_it_takes() -> None:
    assert facts({"warren_load_create_rate": 0.1})["create_deadline"] == 120 + 10 * 50
    assert facts({"warren_load_create_rate": 100})["create_deadline"] == facts()["create_deadline"] == 120 + 2 * 50


def test_custom_has_no_size_of_its_own() -> None:
    (error,) = facts({"scale": "custom"})["errors"]
    assert "warren_load_services" in error
    assert "-e services=500" in error
    found = facts({"scale": "custom", "services": 500, "replicas": 5})
    assert (found["errors"], found["services"], found["replicas"]) == ([], 500, 5)
    assert facts({"scale": "custom", "replicas": 7})["errors"] == []


def test_every_node_has_its_ports() -> None:
    found = facts({"warren_load_managers": 3, "warren_load_port_base": "18000"}, host="manager-2")
    assert found["me"]["api_address"] == "127.0.0.1:18010"
    assert [row["raft_address"] for row in found["managers"]] == [
        "127.0.0.1:18001",
        "127.0.0.1:18011",
        "127.0.0.1:18021",
    ]
    assert found["raft_map"].startswith("127.0.0.1:18001=127.0.0.1:18000,")
    assert found["node_dir"] == "/home/me/.local/state/warren-load/sandbox/manager-2"


def test_the_ca_is_the_first_managers_own() -> None:
    assert facts()["ca_file"].endswith("/sandbox/manager-1/home/.warren/certs/manager-manager-1/ca.crt")
    assert facts({"scale": "medium"})["ca_file"] == ""
    assert facts({"warren_load_ca_file": "/x.crt"})["connection"]["ca_file"] == "/x.crt"


def test_what_runs_decides_where_nothing_is_asked_for() -> None:
    running = [
        manager({"managers": "3", "dialect": "tasks", "port_base": "19000"}),
        {"node": "hollow-workers", "name": "h", "pid": 8, "labels": {"workers": "7"}},
    ]
    found = facts(running=running)
    assert found["errors"] == []
    assert len(found["managers"]) == 3
    assert found["managers"][0]["api_address"] == "127.0.0.1:19000"
    assert [found["dialect"], found["hollow_workers"], found["running_managers"]] == ["tasks", 7, ["manager-1"]]


def test_a_setting_that_contradicts_what_runs_is_refused() -> None:
    running = [manager({"managers": "1", "dialect": "containers", "costs": "ideal", "clock_factor": "1.0"})]
    assert facts({"warren_load_clock_factor": "1"}, running=running)["errors"] == []
    (sentence,) = facts({"warren_load_costs": "measured"}, running=running)["errors"]
    assert "warren_load_costs is measured" in sentence
    assert "cluster-down" in sentence


def test_three_managers_in_containers_are_refused() -> None:
    (sentence,) = facts({"warren_load_managers": 3, "warren_load_dialect": "containers"})["errors"]
    assert "manager join" in sentence
    real = {"manager-1": {"binary_program": {"dialect": "containers"}}}
    for managers, errors in ((3, [sentence]), (1, [])):
        values = {"warren_load_managers": managers, "warren_load_binary": "/warren"}
        assert facts(values, host_vars=real, files=("/warren",))["errors"] == errors


def test_an_endpoint_is_used_and_never_ours() -> None:
    found = facts({"warren_load_endpoint": "10.0.0.1:8080"})
    assert found["errors"] == []
    assert [found["sandbox"], found["ours"], found["hollow_workers"], found["dialect"]] == [False, False, 0, "auto"]
    assert found["connection"]["managers"] == [
        {"name": "10.0.0.1:8080", "api_address": "10.0.0.1:8080", "raft_address": None}
    ]
    assert found["manager_hosts"] == []
    assert found["name"] == "10.0.0.1_8080"


def test_a_static_inventory_has_warrens_ports() -> None:
    found = facts(
        {"warren_load_sandbox": False},
        groups={"managers": ["a", "b"], "generators": []},
        host_vars={
            "a": {"ansible_host": "h", "warren_load_node_address": "10.0.0.1"},
            "b": {"warren_load_raft_address": "10.0.0.9:1"},
        },
    )
    assert found["errors"] == []
    assert found["managers"][0] == {
        "name": "a",
        "api_address": "10.0.0.1:8080",
        "raft_address": "10.0.0.1:7946",
        "http_address": "127.0.0.1:9090",
    }
    assert found["managers"][1]["raft_address"] == "10.0.0.9:1"
    assert [found["ours"], found["generator"], found["hollow_prefix"]] == [False, "localhost", "wl-hollow-"]


def test_hosts_may_have_ipv6_alone() -> None:
    host_vars = {"a": {"ansible_host": "fd00::5"}, "b": {"warren_load_api_address": "[fd00::6]:9000"}}
    found = facts({"warren_load_sandbox": False}, groups={"managers": ["a", "b"]}, host_vars=host_vars)
    assert found["errors"] == []
    assert [row["api_address"] for row in found["managers"]] == ["[fd00::5]:8080", "[fd00::6]:9000"]
    assert found["managers"][0]["raft_address"] == "[fd00::5]:7946"


def test_a_managers_address_has_a_port_that_there_is() -> None:
    host_vars = {"a": {"warren_load_api_address": "10.0.0.1", "warren_load_http_address": "127.0.0.1:99999"}}
    errors = facts({"warren_load_sandbox": False}, groups={"managers": ["a"]}, host_vars=host_vars)["errors"]
    assert errors == [
        "warren_load_api_address of a is '10.0.0.1': give host:port, with a port from 1 to 65535.",
        "warren_load_http_address of a is '127.0.0.1:99999': give host:port, with a port from 1 to 65535.",
    ]


def test_no_cluster_is_an_error_with_its_remedy() -> None:
    (sentence,) = facts({"warren_load_sandbox": False}, groups={"managers": []})["errors"]
    assert "warren_load_endpoint=host:port" in sentence


@pytest.mark.parametrize(
    ("name", "value"),
    [
        ("services", "0"),
        ("services", "-3"),
        ("warren_load_services", "many"),
        ("replicas", 1.5),
        ("scale", "huge"),
        ("warren_load_managers", 6),
        ("warren_load_workers", -1),
        ("warren_load_dialect", "pods"),
        ("warren_load_tls", "ssl"),
        ("warren_load_costs", "free"),
        ("warren_load_fail_at", "never"),
        ("keep", "perhaps"),
        ("warren_load_endpoint", "no-port"),
        ("warren_load_endpoint", "10.0.0.1:65536"),
        ("warren_load_endpoint", "fd00::1:8080"),
        ("warren_load_port_base", 65500),
        ("warren_load_latency_rate", 0),
        ("warren_load_clock_factor", "nan"),
    ],
)
def test_a_wrong_value_is_one_sentence_that_names_it(name: str, value: Any) -> None:
    errors = facts({name: value})["errors"]
    assert len(errors) == 1
    assert errors[0].startswith(name if name.startswith("warren_load_") else f"warren_load_{name} ")


def test_a_number_that_is_too_large_is_told_so() -> None:
    assert facts({"warren_load_create_rate": "1e9"})["errors"] == [
        "warren_load_create_rate is '1e9': it must be a number, less than 1000000000."
    ]


def test_python_is_the_generators_own() -> None:
    assert facts()["python"] == "/usr/bin/python3"
    assert facts(host_vars={"localhost": {"generator_python": "/opt/python"}})["python"] == "/opt/python"


def test_libraries_of_hosts_come_from_the_controller(tmp_path: Path) -> None:
    """Only where managers may be simulated do they include what makes certificates."""
    wanted = ["cryptography>=42", "grpcio>=1.62"]
    known: dict[str, Any] = {"requirements": wanted, "environment": {"HOME": "/home/me"}}
    here, there = facts(**known), facts(**known, local=False)
    assert (here["requirements"], there["requirements"]) == (wanted, wanted[1:])
    assert there["libraries_dir"] == "/var/lib/warren-load/libraries"
    assert there["packed_dir"] == "/home/me/.local/state/warren-load/packed"
    assert facts({"warren_load_wheels": str(tmp_path)})["wheels"] == str(tmp_path)
    assert facts({"warren_load_wheels": "/no/wheels"})["errors"] == [
        "warren_load_wheels is /no/wheels, which is not a folder on the controller: give a folder of wheels, or leave "
        "it out."
    ]


@pytest.mark.parametrize(
    ("given_", "environment", "more", "found"),
    [
        (None, {"HOME": "/home/me"}, {}, "/home/me/.local/state/warren-load"),
        (None, {"HOME": "/home/me", "XDG_STATE_HOME": "/state"}, {}, "/state/warren-load"),
        (None, {"HOME": "/home/me", "XDG_STATE_HOME": "my/state"}, {}, "/where/i/am/my/state/warren-load"),
        (None, {"HOME": "/home/me", "XDG_STATE_HOME": "~/state"}, {}, "/home/me/state/warren-load"),
        # With sudo, HOME may still be the user's own.
        (None, {"HOME": "/home/me"}, {"root": True}, "/var/lib/warren-load"),
        ("~/x", {"HOME": "/home/me"}, {}, "/home/me/x"),
        ("/x/", {"HOME": "/home/me"}, {}, "/x"),
        ("mine", {"HOME": "/home/me"}, {"root": True}, "/where/i/am/mine"),
        ("../mine", {"HOME": "/home/me"}, {}, "/where/i/mine"),
        (None, {"HOME": "/home/me"}, {"local": False}, "/var/lib/warren-load"),
        ("mine", {"HOME": "/home/me"}, {"local": False}, "/where/i/am/mine/localhost-22"),
    ],
)
def test_where_files_are_kept(given_: Any, environment: dict[str, str], more: dict[str, Any], found: str) -> None:
    values = {"warren_load_state_dir": given_}
    assert facts(values, environment=environment, folder="/where/i/am", **more)["state_dir"] == found


def test_files_of_this_machine_lie_where_the_playbook_was_started() -> None:
    names = ("ca_file", "client_cert_file", "client_key_file")
    values = {f"warren_load_{name}": "my/file" for name in (*names, "image_archive", "objectives_file")}
    found = facts(values, folder="/where/i/am")
    files = [found["image_archive"], found["objectives_file"], *(found["connection"][name] for name in names)]
    assert files == ["/where/i/am/my/file"] * 5
    groups = {"managers": ["m"], "generators": ["far"], "all": ["m", "far"]}
    far = facts({**values, "warren_load_sandbox": False}, groups=groups, folder="/where/i/am")
    assert far["connection"]["ca_file"] == "my/file"


def test_hosts_are_asked_which_user_tasks_run_as() -> None:
    groups = {"managers": ["root", "sudo", "user", "here"], "workers": ["user"], "generators": ["here"]}
    host_vars: dict[str, dict[str, Any]] = {
        "root": {"ansible_user": "root"},
        "sudo": {"ansible_user": "admin", "ansible_become": True},
        "user": {"ansible_user": "me", "cluster_login": {"state_dir": "/home/me.linux/.local/state/warren-load"}},
        "here": {"ansible_connection": "local"},
    }
    groups["all"] = list(host_vars)
    known: dict[str, Any] = {"values": {"warren_load_sandbox": False}, "groups": groups, "host_vars": host_vars}
    assert facts(**known)["logins"] == ["root", "sudo", "user"]
    given = {"warren_load_sandbox": False, "warren_load_state_dir": "/state"}  # root has no former default to look in
    assert facts(**{**known, "values": given})["logins"] == ["sudo", "user"]
    assert facts(**known, host="user", local=False)["state_dir"] == "/home/me.linux/.local/state/warren-load"
    assert facts(**known, host="sudo", local=False)["state_dir"] == "/var/lib/warren-load"
    host_vars["sudo"]["ansible_connection"] = "warren.load.netns"  # sees the rest of the controller's folder
    inside = facts(**known, host="sudo", local=False, root=True)
    assert inside["state_dir"] == "/var/lib/warren-load/host"
    assert inside["controller_dir"] == "/var/lib/warren-load/root"


def test_of_other_hosts_only_what_is_kept_is_asked_for() -> None:
    """All others take Ansible 2 ms a host, for each host that asks."""
    asked: set[str] = set()

    class Host(dict[str, Any]):
        def get(self, name: str, default: Any = None) -> Any:
            asked.add(name)
            return super().get(name, default)

    workers = [f"worker-{number}" for number in range(1, 4)]
    groups = {
        "managers": ["manager-1"],
        "workers": workers,
        "generators": ["localhost"],
        "all": ["manager-1", *workers],
    }
    values = {"warren_load_sandbox": False, "warren_load_binary": "/warren"}
    host_vars: dict[str, dict[str, Any]] = {name: Host(ansible_user="me") for name in workers}
    facts(values, groups=groups, host_vars=host_vars)
    assert {"ansible_user", "cluster_login"} < asked
    assert asked <= {*SETTLED, *FOUND_ONCE}


def test_who_cannot_become_root_is_told_once_for_each_reason() -> None:
    workers = [f"worker-{number}" for number in range(1, 8)]
    host_vars: dict[str, dict[str, Any]] = {
        name: {"ansible_user": "me", "cluster_login": {"refused": "Incorrect sudo password"}} for name in workers
    }
    host_vars["10.0.0.1"] = {"cluster_login": {"refused": "sh: 1: sudo: not found"}}
    host_vars["slow"] = {"cluster_login": {"refused": "Timeout (12s) waiting for privilege escalation prompt"}}
    groups = {"managers": ["10.0.0.1", "slow"], "workers": workers, "generators": ["localhost"], "all": list(host_vars)}
    values = {"warren_load_sandbox": False, "warren_load_binary": "/warren"}
    known: dict[str, Any] = {"groups": groups, "host_vars": host_vars}
    assert facts(values, **known)["refusals"] == [
        "On 10.0.0.1, the user who logs in cannot become root (sh: 1: sudo: not found): install it, or choose another "
        "ansible_become_method.",
        "On slow, the user who logs in cannot become root (Timeout (12s) waiting for privilege escalation prompt): "
        "raise ansible_ssh_timeout if the host is slow, or choose another ansible_become_method.",
        "On worker-1, worker-2, worker-3, worker-4, worker-5 and 2 others, me cannot become root (Incorrect sudo "
        "password): give the right password with --ask-become-pass, or in ansible_become_password.",
    ]
    # A cluster that is not ours is only asked for its memory.
    assert facts({"warren_load_sandbox": False}, **known)["refusals"] == []


@pytest.mark.parametrize("name", ["../x", "/x", "a/b", "..", "x y", "programs", "known_hosts", "libraries"])
def test_a_cluster_is_called_what_a_folder_can_be(name: str) -> None:
    looked: list[str] = []

    def unsafe(path: str) -> str:
        looked.append(path)
        return ""

    found = facts({"warren_load_cluster": name}, unsafe=unsafe)
    assert [error.startswith(f"warren_load_cluster is {name!r}, which ") for error in found["errors"]] == [True]
    assert {found["dir"], *looked} == {"/home/me/.local/state/warren-load/none"}


def test_so_are_hosts_and_networks() -> None:
    groups = {"managers": ["m-1"], "workers": ["../w"], "generators": ["localhost"], "all": ["m-1", "../w"]}
    (error,) = facts({"warren_load_sandbox": False}, groups=groups)["errors"]
    assert error.startswith("The name of a host of the inventory is '../w', which names a folder: ")
    values = {"warren_load_sandbox": False, "warren_load_provider": "netns", "warren_load_netns_name": "../n"}
    errors = facts(values, groups=groups | {"workers": []})["errors"]
    assert errors[0].startswith("warren_load_netns_name is '../n', which names a folder: ")


def test_nothing_is_read_from_a_folder_that_is_not_safe() -> None:
    running = [manager({"managers": "3", "dialect": "tasks"})]
    found = facts(running=running, unsafe=lambda path: f"{path} belongs to eve.")
    assert found["errors"] == ["/home/me/.local/state/warren-load/sandbox belongs to eve."]
    assert found["running"] == []


def test_hosts_may_share_the_folder_that_was_given() -> None:
    """As network namespaces do, and hosts with a common home."""
    groups = {"managers": ["m1"], "workers": ["w1", "again"], "generators": ["gen"]}
    groups["all"] = ["m1", "w1", "again", "gen"]
    host_vars: dict[str, dict[str, Any]] = {
        "m1": {"ansible_host": "10.0.0.1"},
        "w1": {"ansible_host": "10.0.0.2", "ansible_port": 2222},
        "again": {"ansible_host": "10.0.0.2", "ansible_port": 2222},
        "gen": {"ansible_connection": "local"},
    }
    values = {"warren_load_sandbox": False, "warren_load_state_dir": "/shared", "warren_load_cluster": "blue"}
    own = {
        host: facts(values, groups=groups, host_vars=host_vars, host=host, local=host == "gen")["dir"]
        for host in groups["all"]
    }
    assert own == {
        "m1": "/shared/10.0.0.1-22/blue",
        "w1": "/shared/10.0.0.2-2222/blue",
        "again": "/shared/10.0.0.2-2222/blue",  # the same machine
        "gen": "/shared/blue",
    }
    for asking in ("gen", "m1"):
        found = facts(values, groups=groups, host_vars=host_vars, host=asking, local=asking == "gen")
        assert found["first_manager_dir"] == "/shared/10.0.0.1-22/blue/m1"
        assert {row["host"]: row["dir"] for row in found["samplers"]} == {
            "m1": f"{own['m1']}/runs/sampler",
            "w1": f"{own['w1']}/runs/sampler",
            "gen": f"{own['gen']}/runs/sampler",
        }


VALUES = st.one_of(
    st.none(),
    st.booleans(),
    st.integers(),
    st.floats(),
    st.text(max_size=20),
    st.lists(st.text(max_size=3), max_size=3),
)
NAMES = st.sampled_from(
    [
        *(
            f"warren_load_{name}"
            for name in (
                "services",
                "replicas",
                "managers",
                "workers",
                "scale",
                "dialect",
                "tls",
                "endpoint",
                "port_base",
                "latency_calls",
                "latency_methods",
                "latency_concurrency",
                "create_rate",
                "defects",
                "keep",
                "seed",
                "binary",
                "cluster",
            )
        ),
        "scale",
        "services",
        "keep",
    ]
)


@given(st.dictionaries(NAMES, VALUES))
def test_nothing_that_can_be_typed_breaks_it(values: dict[str, Any]) -> None:
    found = facts(values)
    assert found["scale"] in SCALES
    assert found["services"] >= 1
    assert all(sentence.endswith(".") for sentence in found["errors"])


def test_a_program_that_is_not_there_is_refused() -> None:
    (sentence,) = facts({"warren_load_binary": "/no/warren"})["errors"]
    assert "warren_load_binary is '/no/warren'" in sentence


def test_all_wrong_settings_are_named_at_once() -> None:
    errors = facts({"services": 0, "warren_load_replicas": "many", "warren_load_scale": "huge"})["errors"]
    assert len(errors) == 3
    assert [name for name in ("services", "replicas", "scale") if f"warren_load_{name} is" in " ".join(errors)] == [
        "services",
        "replicas",
        "scale",
    ]


def test_an_inventory_of_a_provider_without_hosts_says_how_to_make_them() -> None:
    (sentence,) = facts({"warren_load_sandbox": False, "warren_load_provider": "lima"}, groups={"managers": []})[
        "errors"
    ]
    assert sentence.startswith("None of this inventory's managers exists: create the hosts with hosts-up")


KNOWN = ("warren_load_services", "warren_load_replicas", "warren_load_scale", "warren_load_sandbox")


@pytest.mark.parametrize(
    ("values", "said", "sentence"),
    [
        (
            {"warren_load_servcies": 1},
            (),
            "There is no variable warren_load_servcies: did you mean warren_load_services?",
        ),
        (
            {"warren_load_x": 1},
            (),
            "There is no variable warren_load_x: `ansible-doc -t role warren.load.cluster` lists",
        ),
        ({"service": 5}, ("service",), "There is no variable service: did you mean services?"),
    ],
)
def test_a_misspelt_variable_is_refused(values: dict[str, Any], said: tuple[str, ...], sentence: str) -> None:
    (found,) = Public(values, KNOWN, said).errors
    assert found.startswith(sentence)


def test_a_variable_of_somebody_else_is_none_of_ours() -> None:
    assert Public({"service": 5, "region": "x"}, KNOWN, ("region",)).errors == []


def test_what_the_command_line_says_wins() -> None:
    values = {"warren_load_services": 100, "services": 5}
    assert Public(values).given("services") == 100
    assert Public({"services": ["nginx"], "wipe": True}).given("services") is None  # somebody else's
    assert Public(values, KNOWN, ("services",)).given("services") == 5
    assert Public(values, KNOWN, ("services", "warren_load_services")).given("services") == 100


def test_real_workers_need_a_whole_image_name() -> None:
    groups = {"managers": ["m1"], "workers": ["w1"], "generators": ["localhost"]}
    (sentence,) = facts({"warren_load_sandbox": False, "warren_load_image": "nginx:alpine"}, groups=groups)["errors"]
    assert "such as docker.io/library/nginx:alpine" in sentence
    assert facts({"warren_load_image": "nginx:alpine"})["errors"] == []


# --- samplers ---------------------------------------------------------------------------------------------------------


def test_all_processes_of_the_sandbox_have_one_sampler() -> None:
    (sampler,) = facts({"warren_load_managers": 3, "warren_load_workers": 2})["samplers"]
    assert (sampler["host"], sampler["dir"]) == ("localhost", "/home/me/.local/state/warren-load/sandbox/runs/sampler")
    assert [(row["name"], row["kind"]) for row in sampler["processes"]] == [
        ("manager-1", "manager"),
        ("manager-2", "manager"),
        ("manager-3", "manager"),
        ("hollow-workers", "other"),
    ]
    first = sampler["processes"][0]
    assert first["pid_file"] == "/home/me/.local/state/warren-load/sandbox/manager-1/pid.json"
    assert first["log_file"] == "/home/me/.local/state/warren-load/sandbox/manager-1/log"
    assert first["metrics_url"] == "http://127.0.0.1:17002/metrics"
    (real,) = facts({"warren_load_managers": 3, "warren_load_binary": "/warren", "warren_load_dialect": "tasks"})[
        "samplers"
    ]
    assert {row["metrics_url"] for row in real["processes"] if row["kind"] == "manager"} == {
        "http://127.0.0.1:9090/metrics"
    }


@pytest.mark.parametrize(
    ("command", "found"),
    [
        ("/opt/warren cluster init --node-id manager-1 --api-addr 127.0.0.1:17000 --data-dir /x", True),
        ("/usr/bin/python3 /x/warren-simulator.pyz manager join --api-addr 127.0.0.1:17000", True),
        ("/opt/warren cluster init --api-addr 127.0.0.1:170001", False),
        ("/opt/warren cluster init --api-addr 127.0.0.1:17010", False),
        ("ssh node warren cluster init --api-addr 127.0.0.1:17000", False),
        ("/opt/warren worker start --manager 127.0.0.1:17000", False),
    ],
)
def test_a_manager_is_known_by_its_command_line(command: str, found: bool) -> None:
    (sampler,) = facts({"warren_load_managers": 1})["samplers"]
    assert bool(re.search(sampler["processes"][0]["match"], command)) is found


@pytest.mark.parametrize(
    ("address", "command", "found"),
    [
        ("127.0.0.1:1", "/opt/warren cluster init --api-addr 127.0.0.1:1", True),
        ("127.0.0.1:1", "/opt/warren cluster init --api-addr 127.0.0.1:17000", False),  # somebody's sandbox
        ("127.0.0.1:8080", "/opt/warren cluster init --data-dir /x", True),  # it listens there unless told
        ("127.0.0.1:8080", "/opt/warren cluster init --api-addr 127.0.0.1:17000", False),
        ("127.0.0.1:8080", "/opt/warren cluster init --api-addr 127.0.0.2:8080", False),
        ("10.0.0.1:8080", "/opt/warren cluster init --api-addr 127.0.0.1:8080", False),  # nobody reaches that there
        ("10.0.0.1:8080", "/opt/warren cluster init --api-addr 10.0.0.1:18080", False),
        ("10.0.0.1:8080", "/opt/warren cluster init --api-addr 0.0.0.0:8080", True),  # a host of its own
    ],
)
def test_a_manager_of_an_inventory_is_known_by_its_address_where_others_may_be(
    address: str, command: str, found: bool
) -> None:
    groups = {"managers": ["m1"], "workers": [], "generators": ["localhost"], "all": ["m1", "localhost"]}
    host_vars = {"m1": {"ansible_connection": "local", "warren_load_api_address": address}}
    known = facts({"warren_load_sandbox": False}, groups=groups, host_vars=host_vars, host="m1")
    (row,) = known["node_processes"]
    (sampled,) = known["samplers"][0]["processes"]
    assert (row["match"], row["listens"]) == (sampled["match"], sampled["listens"])
    assert bool(re.search(row["match"], command)) is found


@pytest.mark.parametrize(
    ("command", "found"),
    [
        ("/opt/warren worker start --manager 10.0.0.1:18080 --token x", True),
        ("/opt/warren worker start --manager=192.168.0.7:18080", True),  # its host's own name for the manager
        ("/opt/warren worker start --manager 10.0.0.1:8080", False),
        ("/opt/warren worker start --manager 127.0.0.1:18080", False),
        ("/opt/warren worker start", False),
    ],
)
def test_a_worker_is_known_by_its_manager(command: str, found: bool) -> None:
    groups = {"managers": ["m1"], "workers": ["w1"], "generators": ["localhost"], "all": ["m1", "w1", "localhost"]}
    host_vars = {"m1": {"warren_load_api_address": "10.0.0.1:18080"}, "w1": {"ansible_host": "10.0.0.2"}}
    known = facts({"warren_load_sandbox": False}, groups=groups, host_vars=host_vars, host="w1", local=False)
    (row,) = known["node_processes"]
    assert bool(re.search(row["match"], command)) is found


def test_every_machine_has_its_own_sampler() -> None:
    groups = {"managers": ["m1", "m2"], "workers": ["w1", "m1"], "generators": ["gen"]}
    groups["all"] = ["m1", "m2", "w1", "gen"]
    host_vars = {
        "m1": {"ansible_host": "10.0.0.1"},
        "m2": {"ansible_host": "10.0.0.2", "warren_load_log_file": "/var/log/warren.log"},
        "w1": {"ansible_host": "10.0.0.2"},  # another name of the same machine
        "gen": {"ansible_host": "10.0.0.9"},
    }
    found = facts({"warren_load_sandbox": False}, groups=groups, host_vars=host_vars, host="gen", local=False)
    told = {sampler["host"]: [row["name"] for row in sampler["processes"]] for sampler in found["samplers"]}
    assert told == {"m1": ["m1", "m1-worker"], "m2": ["m2", "w1"], "gen": []}
    first, second, _generator = found["samplers"]
    assert first["dir"] == "/var/lib/warren-load/m1/runs/sampler"
    assert [row["kind"] for row in first["processes"]] == ["manager", "worker"]
    assert second["processes"][0]["log_file"] == "/var/log/warren.log"
    assert second["processes"][1]["pprof_url"].startswith("http://127.0.0.1:6060/")


@pytest.mark.parametrize(
    ("values", "host_vars", "shared"),
    [
        ({}, {"m1": {"ansible_connection": "local"}}, True),  # the sandbox
        ({"warren_load_endpoint": "127.0.0.1:8080"}, {}, True),
        ({"warren_load_endpoint": "10.0.0.1:8080"}, {}, False),
        ({"warren_load_sandbox": False}, {"m1": {"ansible_host": "10.0.0.1"}}, False),
        (
            {"warren_load_sandbox": False},
            {"m1": {"ansible_host": "10.0.0.1", "ansible_connection": "warren.load.netns"}},
            True,
        ),
    ],
)
def test_who_shares_a_machine_with_the_load(
    values: dict[str, Any], host_vars: dict[str, dict[str, Any]], shared: bool
) -> None:
    groups = {"managers": ["m1"], "workers": [], "generators": ["localhost"], "all": ["m1", "localhost"]}
    host_vars = {"localhost": {"ansible_connection": "local"}, **host_vars}
    assert facts(values, groups=groups, host_vars=host_vars)["shares_host"] is shared


def test_a_generator_of_its_own_shares_nothing_and_a_manager_does() -> None:
    groups = {"managers": ["m1", "m2"], "workers": [], "all": ["m1", "m2", "gen"]}
    for generator, shared in (("gen", False), ("m1", True)):
        found = facts(
            {"warren_load_sandbox": False, "warren_load_binary": "/opt/warren", "warren_load_fault_target": "leader"}
            | {"warren_load_fault": "cut", "warren_load_managers": 2},
            groups=groups | {"generators": [generator]},
            host_vars={"m1": {"ansible_host": "10.0.0.1"}, "m2": {"ansible_host": "10.0.0.2"}},
            host=generator,
            local=False,
            files=("/opt/warren",),
        )
        assert found["shares_host"] is shared
        assert any("The load is sent from the host of m1" in error for error in found["errors"]) is shared


def test_profiles_are_of_warrens_processes_alone() -> None:
    values = {"warren_load_binary": "/opt/warren", "profile": "yes", "warren_load_profile_seconds": 5}
    groups = {"managers": ["m1"], "workers": ["w1"], "generators": ["g1"], "all": ["m1", "w1", "g1"]}
    found = facts({"warren_load_sandbox": False, **values}, groups=groups, host="g1", files=("/opt/warren",))
    assert (found["profile"], found["profile_seconds"], found["profile_interval"]) == (True, 5, 30)
    first, second = found["profilers"]
    assert (first["host"], first["managers"], second["host"], second["managers"]) == ("m1", True, "w1", False)
    assert [row["name"] for row in first["processes"]] == ["m1"]
    assert second["processes"][0]["pprof_url"].startswith("http://127.0.0.1:6060/debug/pprof/")
    assert second["dir"].endswith("/runs/profiles")
    assert found["profile_note"] == ""


def test_simulated_managers_have_no_profiles() -> None:
    found = facts({"warren_load_profile": True})
    assert found["profilers"] == []
    assert found["profile_note"].startswith("Simulated managers have no profiles: ")


def test_local_hosts_share_the_generators_sampler() -> None:
    groups = {"managers": ["m1"], "workers": [], "generators": ["localhost"], "all": ["m1"]}
    host_vars = {"m1": {"ansible_connection": "local"}}
    (sampler,) = facts({"warren_load_sandbox": False}, groups=groups, host_vars=host_vars)["samplers"]
    assert sampler["host"] == "localhost"
    assert [row["name"] for row in sampler["processes"]] == ["m1"]


def test_of_an_address_only_the_page_is_known() -> None:
    (far,) = facts({"warren_load_endpoint": "10.0.0.1:8080"})["samplers"][0]["processes"]
    assert far == {"name": "10.0.0.1:8080", "kind": "manager", "metrics_url": "http://10.0.0.1:9090/metrics"}
    (near,) = facts({"warren_load_endpoint": "127.0.0.1:8080"})["samplers"][0]["processes"]
    assert near["metrics_url"] == "http://127.0.0.1:9090/metrics"
    assert re.search(near["match"], "/warren cluster init --api-addr=127.0.0.1:8080")


def test_the_processes_that_each_host_is_asked_about() -> None:
    def asked(host: str, **more: Any) -> list[tuple[str, str]]:
        return [(row["name"], row["kind"]) for row in facts(host=host, **more)["node_processes"]]

    sandbox = {"warren_load_managers": 3, "warren_load_workers": 2}
    assert asked("localhost", values=sandbox) == [(name, "manager") for name in MANAGERS[:3]] + [
        ("hollow-workers", "other")
    ]
    real = {"warren_load_sandbox": False}
    groups = {"managers": ["m-1", "m-2"], "workers": ["m-2", "w-1"], "generators": ["gen"]}
    assert asked("gen", values=real, groups=groups) == []
    assert asked("m-1", values=real, groups=groups) == [("m-1", "manager")]
    assert asked("m-2", values=real, groups=groups) == [("m-2", "manager"), ("m-2-worker", "worker")]
    found = facts(real, groups=groups, host="w-1", local=False)
    (row,) = found["node_processes"]
    assert row["pid_file"] == f"{found['node_dir']}/pid.json"
    assert re.match(row["match"], "/usr/local/bin/warren worker start --node-id w-1 --manager m-1:8080")
    both = facts(real, groups=groups, host="m-2", local=False)
    assert both["worker_dir"] == f"{both['node_dir']}-worker"


@pytest.mark.parametrize(
    ("given_", "seconds"),
    [
        (None, 3600),
        (900, 900),
        ("900", 900),
        ("90s", 90),
        ("15m", 900),
        ("15 min", 900),
        ("1h30m", 5400),
        ("2d", 172800),
        ("1:30", 90),  # as YAML reads it in a file
        ("1:00:00", 3600),
    ],
)
def test_how_long_a_load_is_held(given_: Any, seconds: float) -> None:
    found = facts({"hold": given_})
    assert found["errors"] == []
    assert found["hold"] == seconds


@pytest.mark.parametrize("given_", ["0", "0s", "soon", "-5", "15 moons", "inf", "99999d", "9" * 5000 + "d"])
def test_a_time_that_is_none(given_: str) -> None:
    (sentence,) = facts({"warren_load_hold": given_})["errors"]
    assert sentence.startswith("warren_load_hold is ")


def test_churn_is_a_percentage() -> None:
    assert facts({"churn": 101})["errors"] == ["warren_load_churn is '101': it must be a number, 0 to 100."]
    found = facts({"churn": 10, "hold": "15m"})
    assert (found["churn"], found["replaced"]) == (10, 70)
    assert facts({"hold": "15m"})["replaced"] == 0


@pytest.mark.parametrize(("hold", "interval"), [(30, None), (60, 60), ("1h", "90m")])
def test_a_churn_that_would_never_come(hold: Any, interval: Any) -> None:
    values = {"hold": hold, "warren_load_churn_interval": interval}
    (sentence,) = facts({**values, "churn": 10})["errors"]
    for word in ("warren_load_churn ", "(warren_load_churn_interval)", "(warren_load_hold)", "give a shorter"):
        assert word in sentence
    assert facts(values)["errors"] == []


def test_a_load_that_is_held_has_a_dozen_heaps() -> None:
    assert facts({"hold": "1h"})["hold_profile_interval"] == 300
    assert facts({"hold": 60})["hold_profile_interval"] == 30
    assert facts({"hold": "1h", "warren_load_profile_interval": 10})["hold_profile_interval"] == 10


def test_warren_is_started_with_finer_heap_profiles_only_where_asked() -> None:
    assert facts()["environment"] == {}
    assert facts({"warren_load_memory_profile_rate": "4096"})["environment"] == {"GODEBUG": "memprofilerate=4096"}
    (sentence,) = facts({"warren_load_memory_profile_rate": -1})["errors"]
    assert "warren_load_memory_profile_rate" in sentence


def test_a_sandbox_for_faults_has_somebody_to_take_over():
    found = facts({"warren_load_fault_target": "leader"})
    assert (len(found["manager_hosts"]), found["dialect"], found["workers_apart"]) == (3, "tasks", [])
    assert [row["name"] for row in found["fault"]["candidates"]] == ["manager-1", "manager-2", "manager-3"]
    assert found["create_rate"] == 1.0
    assert found["create_concurrency"] == 16
    found = facts({"warren_load_fault_target": "worker"})
    assert found["workers_apart"] == ["worker-1", "worker-2"]
    assert [row["name"] for row in found["fault"]["candidates"]] == ["worker-1", "worker-2"]
    assert facts()["fault"] == {}
    assert facts({"warren_load_fault_target": "the boss"})["errors"][0].endswith(
        "choose one of leader, follower, worker."
    )


def test_one_process_of_all_workers_cannot_lose_one():
    fleet = {"node": "hollow-workers", "name": "hollow-workers", "labels": {"workers": "2"}}
    found = facts({"warren_load_fault_target": "worker"}, running=[fleet])
    assert found["workers_apart"] == []
    assert any(error.startswith("All workers of the running sandbox share one process") for error in found["errors"])
    apart = [{**fleet, "node": f"worker-{n}", "labels": {"workers": "2", "workers_apart": "yes"}} for n in (1, 2)]
    found = facts({}, running=apart)  # as cluster-down finds them
    assert found["workers_apart"] == ["worker-1", "worker-2"]
    assert facts({"warren_load_fault_target": "worker"}, running=apart)["errors"] == []


def test_services_of_ones_own() -> None:
    """Kinds take turns; what the modules take of them is one text, which Ansible hides as a whole."""
    text = "- {replicas: 4, weight: 2, env: {DB_PASSWORD: hidden, LEVEL: info}}\n- {image: nginx, replicas: 1}"
    found = facts({"services_file": "mine.yml", "services": 7}, services_file=lambda path: text, folder="/here")
    assert found["errors"] == []
    assert (found["containers"], found["replicas"], found["kinds_secrets"]) == (5 * 4 + 2, 4, ["hidden"])
    assert found["images"] == ["registry.k8s.io/pause:3.9", "nginx"]
    assert [(kind["services"], kind["own"]) for kind in found["kinds_shown"]] == [(5, True), (2, False)]
    assert [kind["weight"] for kind in json.loads(found["kinds"])] == [2, 1]

    groups = {"managers": ["manager-1"], "workers": ["worker-1"], "generators": ["localhost"]}
    real = {"warren_load_sandbox": False, "warren_load_services_file": "mine.yml"}
    (told,) = facts(real, groups=groups, services_file=lambda path: text, folder="/here")["errors"]
    assert told.startswith(
        "warren_load_services_file /here/mine.yml, line 2: image is 'nginx', which names no registry"
    )


@pytest.mark.parametrize(
    ("own", "home"), [({"cluster_login": {"home": "/home/far"}}, "/home/far"), ({"ansible_user": "root"}, "/root")]
)
def test_a_tilde_in_the_state_folder_is_the_home_on_each_host(own: dict[str, Any], home: str) -> None:
    values = {"warren_load_sandbox": False, "warren_load_state_dir": "~/x"}
    groups = {"managers": ["m"], "generators": ["m"], "all": ["m"]}
    found = facts(values, groups=groups, host_vars={"m": own}, host="m", local=False)
    assert found["state_dir"] == f"{home}/x/m-22"


@pytest.mark.parametrize(
    ("provider", "own", "given", "installs"),
    [
        ("lima", {"lima_owner": "inventories/lima"}, None, True),
        ("lima", {}, None, False),  # one of Warren's own VMs
        ("aws", {"warren_load_host_id": "i-0abc"}, None, True),
        ("hetzner", {"warren_load_host_id": 42}, None, True),
        ("hetzner", {}, None, False),  # added to hosts.yml by hand
        ("google", {"warren_load_host_id": 42}, None, False),
        ("", {}, "yes", True),
        ("aws", {"warren_load_host_id": "i-0abc"}, "no", False),
    ],
)
def test_the_runtime_is_installed_only_on_hosts_that_hosts_up_created(provider, own, given, installs):
    values = {"warren_load_sandbox": False, "warren_load_provider": provider, "warren_load_install_runtime": given}
    assert facts(values, host="worker-1", local=False, host_vars={"worker-1": own})["install_runtime"] is installs


def spread(total: int, hosts: list[str], **more: Any) -> dict[str, Any]:
    groups = {"managers": ["m"], "hollow_workers": hosts, "generators": ["g"]}
    groups["all"] = ["m", "g", *hosts]
    return facts({"warren_load_sandbox": False, "warren_load_workers": total}, groups=groups, **more)


@given(st.integers(0, 2000), st.integers(1, 9))
def test_hosts_share_the_hollow_workers_evenly_and_no_number_twice(total: int, hosts: int) -> None:
    fleets = spread(total, [f"h{number}" for number in range(hosts)])["fleets"].values()
    assert [one["first"] + index for one in fleets for index in range(one["count"])] == list(range(1, total + 1))
    assert {one["count"] for one in fleets} <= {total // hosts, total // hosts + 1} - {0}


def test_each_fleet_is_sampled_on_its_host_and_the_generator_has_none() -> None:
    found = spread(5, ["a", "m"], host="g")
    sampled = {
        one["host"]: [row["name"] for row in one["processes"] if "stats_file" in row] for one in found["samplers"]
    }
    assert sampled == {"a": ["a-hollow-workers"], "m": ["m-hollow-workers"], "g": []}
    assert found["fleet"]["count"] == 0


def test_without_the_group_and_in_the_sandbox_the_generator_has_all_hollow_workers() -> None:
    assert spread(5, [])["fleets"] == {"g": {"name": "hollow-workers", "first": 1, "count": 5}}
    groups = {"managers": MANAGERS, "hollow_workers": ["a"], "generators": ["g"]}
    assert list(facts(groups=groups)["fleets"]) == ["g"]


@pytest.mark.parametrize(("endpoint", "sending"), [("10.0.0.1:8080", 3), ("127.0.0.1:8080", 2)])
def test_generators_on_other_machines_never_load_their_own_loopback(endpoint: str, sending: int) -> None:
    names = ["localhost", "alias", "far"]
    groups = {"generators": [*names, "probes"], "warren_load_companions": ["probes"], "all": [*names, "probes"]}
    found = facts(
        {"warren_load_endpoint": endpoint}, groups=groups, host_vars={"alias": {"ansible_connection": "local"}}
    )
    assert found["generators"] == names[:sending]
    assert found["generators_beside_managers"] == ([] if sending == 3 else names[:2])


def test_hollow_workers_see_the_files_of_a_generator_in_a_namespace() -> None:
    groups = {"managers": ["m"], "workers": ["w"], "generators": ["g1", "g2"], "all": ["m", "w", "g1", "g2"]}
    host_vars = {
        name: {"ansible_connection": "warren.load.netns", "ansible_host": f"10.213.0.{number}"}
        for number, name in enumerate(groups["all"], 1)
    }
    values = {"warren_load_sandbox": False, "warren_load_binary": "simulator"}
    worker, first = (facts(values, groups=groups, host_vars=host_vars, host=name, local=False) for name in ("w", "g1"))
    assert worker["ca_file"] == first["ca_file"] == f"{first['controller_dir']}/ca.crt"
    assert not first["libraries_dir"].startswith(first["state_dir"])
    assert first["generators_beside_managers"] == ["g1", "g2"]


@pytest.mark.parametrize(("listed", "sending"), [(["g1", "m1", "g2"], ["g1", "g2"]), (["m1", "m2"], ["m1", "m2"])])
def test_a_manager_sends_no_load_beside_a_dedicated_generator(listed: list[str], sending: list[str]) -> None:
    groups = {"managers": ["m1", "m2"], "generators": listed, "all": ["m1", "m2", "g1", "g2"]}
    assert facts({"warren_load_sandbox": False}, groups=groups)["generators"] == sending
