# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What hosts-up checks before it spends money, the hosts' expiry, and the commands of the cloud guides."""

from __future__ import annotations

import dataclasses
import datetime as dt
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest
import yaml

from ansible_collections.warren.load.plugins.plugin_utils.hosts import (
    aws,
    cloud_hosts,
    cloud_plan,
    expiry,
)
from ansible_collections.warren.load.plugins.plugin_utils.report.command import GLOBAL_EXAMPLE
from ansible_collections.warren.load.plugins.plugin_utils.settings import cluster_facts
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster.inventory import Surroundings
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import VARIABLES
from ansible_collections.warren.load.plugins.plugin_utils.settings.values import Public
from ansible_collections.warren.load.tests.support import documented
from ansible_collections.warren.load.tests.support.clouds import fake_warren
from ansible_collections.warren.load.tests.support.hetzner_api import Hetzner

from .test_cloud_hosts import NOW, facts, row

EXAMPLE = str(documented.REPOSITORY / GLOBAL_EXAMPLE)
A, B, C = ZONES = ["eu-central-1a", "eu-central-1b", "eu-central-1c"]
SMALL = {"vcpus": 2, "memory": 4096, "architectures": ["x86_64"], "zones": ZONES}


def server_type(name, **available):
    locations = [{"name": place, "available": flag} for place, flag in available.items()]
    return {"name": name, "memory": 4.0, "architecture": "x86", "locations": locations}


CAPACITY: dict[str, dict[str, Any]] = {
    "aws": {
        "types": {
            "c6i.large": SMALL,
            "t3.medium": SMALL,
            "m6i.large": SMALL | {"memory": 8192, "zones": [B, C]},
            "t4g.medium": SMALL | {"architectures": ["arm64"]},
            "g5.xlarge": SMALL | {"vcpus": 4},
        },
        "zones": ZONES,
        "subnets": [],
        "running": [],
        "quota": {"code": "L-1216C47A", "vcpus": 256},
    },
    "hetzner": {"types": [server_type("cx23", fsn1=True, nbg1=True)]},
}


def plan(provider="aws", there=(), account=None, network=cloud_hosts.NETWORK, elsewhere=(), **values):
    settings = facts(provider, **values)
    assert settings["errors"] == []
    settings |= {"capacity": CAPACITY[provider] | (account or {}), "network": network, "elsewhere": elsewhere}
    return cloud_plan.plan(settings, there, NOW)


def refusal(*arguments, **values):
    (error,) = plan(*arguments, **values)["errors"]
    return error


def test_hosts_are_launched_in_batches_with_workers_last():
    batches = [(batch["role"], batch["count"]) for batch in plan(workers=45)["batches"]]
    assert batches == [("manager", 1), ("manager", 2), ("generator", 1), ("worker", 20), ("worker", 20), ("worker", 5)]
    assert list(plan("hetzner")["names"]) == ["manager", "generator", "worker"]


def test_the_login_is_tested_on_an_existing_manager_or_else_on_one_new_manager():
    assert plan()["before_login"] == plan(there=[row("worker")])["before_login"] == 1
    resumed = plan(there=[row("manager")])
    assert (resumed["before_login"], resumed["batches"][0]) == (0, {"role": "manager", "count": 2})


def test_a_hetzner_network_holds_100_servers_including_existing_ones():
    assert plan("hetzner", workers=96)["errors"] == []
    assert "104 servers, but its Hetzner network holds at most 100: use at most -e workers=96" in refusal(
        "hetzner", workers=100
    )
    surplus = [row("generator", f"generator-{number}", type="cx23", place="fsn1") for number in (1, 2)]
    assert "101 servers" in refusal("hetzner", surplus, workers=96)
    assert "at most 13" in refusal("hetzner", network="10.0.0.0/28", workers=10)


def test_the_vcpu_quota_counts_running_instances_and_stopped_hosts():
    account = {"quota": {"code": "L-1216C47A", "vcpus": 14}, "running": ["t3.medium", "g5.xlarge"]}
    assert "12 vCPUs needed, 12 free" in plan(account=account)["text"]
    stopped = [row("worker", state="stopped")]
    assert "need 14 vCPUs, but the quota in eu-central-1 is 14 and 2 are in use" in refusal(
        there=stopped, account=account, workers=3
    )


def test_a_quota_that_was_not_checked_is_named():
    assert "not checked (denied); the new hosts need 12 vCPUs" in plan(account={"quota": {"error": "denied"}})["text"]
    assert "not checked for g5.xlarge" in plan(warren_load_machine_types="g5.xlarge")["text"]


def test_the_zone_offers_all_types():
    assert plan(warren_load_machine_types={"workers": "m6i.large"})["zone"] == B
    assert f"choose one of {B}, {C}" in refusal(warren_load_machine_types="m6i.large", warren_load_zone=A)
    assert "does not offer x9.huge" in refusal(warren_load_machine_types="x9.huge")


def test_a_second_attempt_stays_in_its_zone_unless_another_is_named():
    there, account = [row("manager", place=C)], {"subnets": [{"zone": C, "cidr": "10.77.0.0/20", "free": 4090}]}
    same = plan(there=there, account=account)
    assert (same["zone"], same["subnet"]) == (C, "10.77.0.0/20")
    other = plan(there=there, account=account, warren_load_zone=B)
    assert (other["zone"], other["subnet"]) == (B, "10.77.16.0/20")
    assert f"traffic to the hosts in {C} is slower" in other["text"]


def test_a_subnet_that_fills_the_network_is_kept():
    account = {"subnets": [{"zone": C, "cidr": "10.77.0.0/16", "free": 65531}]}
    assert plan(account=account)["subnet"] == "10.77.0.0/16"
    assert f"no room for a subnet in {B}" in refusal(account=account, warren_load_zone=B)


def test_a_small_subnet_is_refused():
    assert "has 59 free addresses for 104 new hosts" in refusal(network="10.0.0.0/26", workers=100)


@pytest.mark.parametrize("provider", ["aws", "hetzner"])
def test_several_managers_need_an_old_warren(provider, tmp_path):
    new, old = str(fake_warren(tmp_path / "new-amd64")), str(fake_warren(tmp_path / "old", "ListTasks"))
    release = "https://example.com/cuemby/warren/releases/download/v{}/warren.tar.gz"
    for binary in (new, str(tmp_path / "new-{arch}"), release.format("1.6.0")):
        assert "cannot form a cluster of 3 managers" in refusal(provider, managers=3, warren_load_binary=binary)
        assert "of 3 managers" in refusal(provider, warren_load_managers=3, warren_load_binary=binary)
        adapted = plan(provider, warren_load_binary=binary)
        assert (adapted["errors"], adapted["missing"]["manager"]) == ([], 1)
        assert "manager-join" in adapted["text"]
        repaired = plan(provider, warren_load_binary=binary, warren_load_fixed="manager-join")
        assert (repaired["errors"], repaired["missing"]["manager"]) == ([], 3)
    assert "3 managers" in refusal(provider, managers=3, warren_load_dialect="containers")
    assert plan(provider, warren_load_binary=old)["missing"]["manager"] == 3
    for values in (
        {"warren_load_binary": old},
        {"warren_load_binary": release.format("1.0.0")},
        {"warren_load_binary": new, "managers": 1},
        {"warren_load_binary": new, "warren_load_managers": 1},
    ):
        found = plan(provider, **values)
        assert found["errors"] == []
        assert "version not checked" not in found["text"]
    assert "version not checked" in plan(provider)["text"]
    (warning,) = plan(provider)["warnings"]
    assert "may not form a cluster of 3 managers: use -e managers=1" in warning


@pytest.mark.parametrize("provider", ["aws", "hetzner"])
@pytest.mark.parametrize(
    ("size", "expected"),
    [
        ({"scale": "massive", "workers": 90}, "10000 containers"),
        ({"scale": "large", "workers": 0}, "3000 containers"),
        ({"services": 91, "replicas": 11}, "1001 containers"),
        ({"workers": 90}, "load-large.yml or load-massive.yml, even with 90 workers"),
        ({"services": 100, "replicas": 10}, None),
        ({"scale": "medium", "workers": 90}, None),
        ({"workers": 5}, None),
    ],
)
def test_a_size_that_warren_1_6_cannot_hold_is_a_warning(provider, size, expected):
    found = plan(provider, managers=1, warren_load_worker_kind="hollow", **size)
    assert (found["errors"], len(found["warnings"])) == ([], int(expected is not None))
    for warning in found["warnings"]:
        assert f"Warren is unlikely to hold {expected}" in warning
        assert "Run load-medium.yml (600 containers), then capacity.yml" in warning


def test_own_hosts_in_another_region_are_a_refusal_and_those_of_others_a_warning():
    own = row("worker", region="us-east-1")
    assert "already has 2 hosts in us-east-1" in refusal(managers=1, elsewhere=[own, own])
    assert plan(managers=1, elsewhere=[own | {"run": "other"}])["warnings"] == []
    for found in (
        plan(managers=1, elsewhere=[own | {"owner": "you"}]),
        plan(there=[row("manager")], managers=1, workers=0, generators=0, elsewhere=[own]),  # nothing to create
    ):
        assert found["errors"] == []
        assert "has 1 host in us-east-1" in found["warnings"][0]


def test_a_hetzner_cluster_stays_in_one_location():
    manager, worker = row("manager", type="cx23", place="nbg1"), row("worker", type="cx23", place="fsn1")
    complete = {"managers": 1, "workers": 0, "generators": 0}
    assert "set locations in hcloud.yml back to nbg1, or run hosts-down" in refusal("hetzner", [manager], **complete)
    assert "shows only fsn1: run hosts-down first" in refusal("hetzner", [manager, worker])
    network = {"networks": [{"subnetworks": [{"network_zone": "us-east"}]}]}
    assert "is in us-east, but fsn1 is in eu-central" in refusal("hetzner", account=network | {"zone": "eu-central"})
    assert plan("hetzner", account=network | {"zone": "us-east"})["errors"] == []


def test_hetzner_must_have_the_missing_types_in_stock():
    types = [server_type("cx23", fsn1=False, nbg1=True, hel1=True), server_type("cx33", fsn1=True, hel1=True)]
    given = {"managers": "cx23", "workers": "cx33"}
    stock: dict[str, Any] = {"account": {"types": types}, "warren_load_machine_types": given}
    assert refusal("hetzner", **stock).endswith(
        "cx23 in fsn1 at the moment: set locations in hcloud.yml to hel1, or choose warren_load_machine_types from "
        "cx33."
    )
    there = [row("manager", type="cx23", place="fsn1")]
    assert "run hosts-down and set locations" in refusal("hetzner", there, **stock)
    assert plan("hetzner", there, managers=1, generators=0, **stock)["errors"] == []
    assert "choose warren_load_machine_types from cx23" in refusal("hetzner", warren_load_machine_types="cx99")
    unlisted = plan("hetzner", account={"types": []}, warren_load_machine_types="cx23")
    assert ("stock       not checked" in unlisted["text"], unlisted["errors"]) == (True, [])
    assert "none can be chosen: try again later" in refusal("hetzner", account={"types": []})


def catalogue(*sold_out, retiring=None):
    """The types of the fake API, dearest first. ``retiring`` is the time from which cx23 cannot be ordered."""
    api = Hetzner()
    api.sold_out = set(sold_out)
    types = api.listed("server_types", {})["server_types"]
    for location in types[0]["locations"] if retiring else ():
        location["deprecation"] = {"announced": "2020-01-01T00:00:00Z", "unavailable_after": retiring}
    return {"types": types[::-1]}


@pytest.mark.parametrize(
    ("account", "values", "manager", "worker"),
    [
        (catalogue(), {}, "cx23", "cx23"),
        (catalogue("cx23"), {}, "cpx22", "cpx22"),
        (catalogue("cx23", "cpx22"), {}, "cpx32", "cpx32"),
        (catalogue(retiring="2020-04-01T00:00:00Z"), {}, "cpx22", "cpx22"),
        (catalogue(retiring="2999-04-01T00:00:00Z"), {}, "cx23", "cx23"),
        (catalogue(), {"scale": "medium"}, "cx23", "cpx32"),
        (catalogue(), {"scale": "medium", "warren_load_worker_kind": "hollow"}, "cx23", "cx23"),
        (catalogue("cx23"), {"warren_load_machine_types": {"workers": "cpx12"}}, "cpx22", "cpx12"),
        (catalogue(), {"warren_load_machine_prices": {"cx23": 1}}, "cpx22", "cpx22"),
        (catalogue(), {"there": [row("worker", type="cpx22", place="fsn1")]}, "cx23", "cpx22"),
        (catalogue("cx23"), {"there": [row("worker", type="cx23", place="fsn1")]}, "cpx22", "cpx22"),
    ],
)
def test_hetzner_hosts_get_the_cheapest_fitting_type_in_stock(account, values, manager, worker):
    found = plan("hetzner", account=account, **values)
    assert found["errors"] == []
    assert found["_types"] == {"manager": manager, "worker": worker, "generator": manager}
    assert f"  {worker}  worker-" in found["text"]


def test_a_hetzner_type_has_the_architecture_of_the_binary(tmp_path):
    arm = {"warren_load_binary": str(fake_warren(tmp_path / "warren", machine=183)), "managers": 1}
    found = plan("hetzner", account=catalogue(), **arm)
    assert (found["errors"], set(found["_types"].values())) == ([], {"cax11"})
    assert "does not offer any arm64 type" in refusal("hetzner", account=catalogue("cax11"), **arm)


def test_hetzner_types_that_do_not_fit_are_not_chosen():
    assert refusal("hetzner", account=catalogue("cx23", "cpx22", "cpx32")) == (
        "Hetzner does not offer any amd64 type with at least 2 vCPUs and 4 GB in fsn1 at the moment: choose "
        "warren_load_machine_types from cax11, cpx12."
    )
    assert "not offer cx23" in refusal("hetzner", account=catalogue("cx23"), warren_load_machine_types="cx23")


def test_each_role_gets_the_newest_image_of_its_architecture():
    images = [
        {"image_id": name, "architecture": architecture, "creation_date": year}
        for name, architecture, year in [("new", "x86_64", "2026"), ("old", "x86_64", "2025"), ("arm", "arm64", "2024")]
    ]
    arm: dict[str, Any] = {"warren_load_machine_types": {"workers": "t4g.medium"}}
    found = plan(account={"images": images}, **arm)
    assert [found["images"][role]["image_id"] for role in ("manager", "worker")] == ["new", "arm"]
    assert "image       new, arm" in found["text"]
    assert "is for amd64, but t4g.medium needs arm64" in refusal(account={"images": images[:2]}, **arm)


def test_a_binary_that_cannot_run_on_the_hosts_is_refused(tmp_path):
    mac = tmp_path / "mac"
    mac.write_bytes(b"\xcf\xfa\xed\xfe\x0c\0\0\x01".ljust(32, b"\0") + b"/warren.v1.WarrenAPI/ListContainers")
    arm = str(fake_warren(tmp_path / "arm", machine=183))
    for binary in (str(mac), arm):
        assert "make build-linux-amd64" in refusal(managers=1, warren_load_binary=binary)
    assert plan(managers=1, warren_load_binary=arm, warren_load_machine_types="t4g.medium")["errors"] == []
    assert "cannot read" in refusal(managers=1, warren_load_binary=str(tmp_path / "absent"))


@pytest.mark.parametrize("provider", ["aws", "hetzner"])
def test_the_load_must_fit_into_one_real_worker(provider, tmp_path):
    assert "real workers have enough memory for small (about 423 containers" in plan(provider)["text"]
    assert "at least 5.5 GB" in refusal(provider, scale="medium")
    assert "all 500 containers" in refusal(provider, services=100, replicas=5)
    assert "all 150 containers" in refusal(provider, scale="small", warren_load_container_memory=50)
    (tmp_path / "services.yml").write_text("- {replicas: 20}", encoding="utf-8")
    assert "all 1000 containers" in refusal(provider, services_file=str(tmp_path / "services.yml"))
    assert plan(provider, scale="massive", warren_load_worker_kind="hollow")["errors"] == []
    assert plan(provider, scale="massive", workers=0)["errors"] == []


def test_global_services_need_memory_on_each_worker_and_load_the_manager_with_all(tmp_path):
    cluster: dict[str, Any] = {"managers": 1, "workers": 100, "services_file": EXAMPLE}
    fitting = plan(services=10, **cluster)
    assert (fitting["errors"], fitting["warnings"]) == ([], [])
    assert "10 containers on each worker; one t3.medium has memory for about 423" in fitting["text"]
    (warning,) = plan(services=100, **cluster)["warnings"]
    assert "may not hold 10000 containers, even on many workers" in warning
    assert "places 424 containers on each worker" in refusal(services=424, **cluster)
    (tmp_path / "mixed.yml").write_text("- {mode: global}\n- {replicas: 10}", encoding="utf-8")
    cluster["services_file"] = str(tmp_path / "mixed.yml")
    assert "places 440 containers on the fullest worker" in refusal(services=80, **cluster)


def test_many_workers_without_a_load_are_offered_global_services():
    (warning,) = plan(managers=1, workers=100)["warnings"]
    assert f"To load every worker, add -e services_file={GLOBAL_EXAMPLE} -e services=6." in warning


def test_the_smallest_worker_counts_even_if_it_exists():
    larger: dict[str, Any] = {"scale": "medium", "warren_load_machine_types": {"workers": "m6i.large"}}
    assert plan(**larger)["errors"] == []
    assert "t3.medium has memory" in refusal(there=[row("worker", type="t3.medium")], **larger)


def test_hosts_must_outlast_a_named_soak():
    assert "warren_load_expires_after to 13 or more" in refusal(hold="12h")
    assert plan(hold="12h", warren_load_expires_after=13)["errors"] == []
    assert plan("hetzner", hold="12h")["errors"] == []


def test_an_expired_host_is_not_started():
    assert "would terminate when started" in refusal(there=[row("worker", state="stopped", expires="20261123T110000Z")])


@pytest.mark.parametrize("variable", ["aws_ec2_tags", "aws_tags"])
def test_a_run_must_end_before_the_first_host_does(variable):
    ends = {"m": "20261123T200000Z", "w": "20261123T140000Z", "g": "never"}
    variables = {
        "groups": {"managers": ["m"], "workers": ["w", "own"], "generators": ["g"]},
        "hostvars": {host: {variable: {"warren-load-expires": end}} for host, end in ends.items()} | {"own": {}},
    }
    assert expiry.expiry_error(variables, 105 * 60, NOW) == ""
    assert "but w terminates in 120 min (2026-11-23 14:00 UTC)" in expiry.expiry_error(variables, 106 * 60, NOW)
    assert expiry.expiry_error({"groups": {"workers": ["own"]}, "hostvars": {"own": {}}}, 1e9, NOW) == ""


def test_a_run_must_end_before_google_deletes_a_host():
    host = {
        "lastStartTimestamp": "2026-11-22T22:00:00.000-08:00",
        "scheduling": {"maxRunDuration": {"seconds": "28800"}},
    }
    variables = {"groups": {"workers": ["w", "kept"]}, "hostvars": {"w": host, "kept": host | {"scheduling": {}}}}
    assert expiry.expiry_error(variables, 105 * 60, NOW) == ""
    assert expiry.expiry_error(variables, 106 * 60, NOW).endswith(
        "w terminates in 120 min (2026-11-23 14:00 UTC): shorten the run, or create the hosts again with "
        "--max-run-duration=3h."
    )


def test_the_google_recipe_admits_no_stranger_and_leaves_nothing(tmp_path):
    stand_ins = """
        gcloud() { if [ "$3" = list ]; then echo $hosts; else echo "$@" >>calls; hosts="$hosts ${4/#wl-cluster*}"; fi; }
        curl() { echo 203.0.113.7; }; cat() { echo key; }; ansible-playbook() { :; }
    """
    script = "\n".join([stand_ins, *documented.code_lines(documented.cloud_recipe("google-cloud"))])
    subprocess.run([shutil.which("bash"), "-ec", script], cwd=tmp_path, env={"PATH": str(tmp_path)}, check=True)
    created, deleted = {}, []
    for _compute, kind, verb, *words in map(str.split, (tmp_path / "calls").read_text().splitlines()):
        if verb == "create":
            created.setdefault(kind, {})[words[0]] = set(words[1:])
        else:
            deleted.append((kind, words))
    assert deleted == [(kind, list(names)) for kind, names in reversed(created.items())]
    (network,) = (f"--network={name}" for name in created["networks"])
    assert list(created["firewall-rules"].values()) == [
        {network, "--allow=tcp:22", "--source-ranges=203.0.113.7/32"},
        {network, "--allow=tcp:8080,tcp:7946", "--source-tags=warren-load"},
    ]
    needed = {network, "--tags=warren-load", "--max-run-duration=8h", "--instance-termination-action=DELETE"}
    assert [flags >= needed for flags in created["instances"].values()] == [True] * 3


@pytest.mark.parametrize(("booted", "minutes"), [(0, 480), (3 * 3600 + 30, 300), (9 * 3600, 0)])
def test_every_boot_schedules_the_same_shutdown(booted, minutes, tmp_path):
    (file,) = yaml.safe_load(aws.user_data("20261123T200000Z"))["write_files"]
    assert (Path(file["path"]).parent, file["permissions"]) == (Path("/var/lib/cloud/scripts/per-boot"), "0755")
    now = int((NOW + dt.timedelta(seconds=booted)).timestamp())
    for name, body in {"date": f"echo {now}", "shutdown": 'echo "$@"'}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{body}\n", encoding="utf-8")
        (tmp_path / name).chmod(0o755)
    # PATH has only these two, so the real shutdown cannot run.
    command = [shutil.which("sh"), "-c", file["content"]]
    assert subprocess.check_output(command, env={"PATH": str(tmp_path)}, text=True) == f"-P +{minutes}\n"


@pytest.mark.parametrize(
    ("guide", "provider", "workers"),
    [
        *(("aws", "aws", 2), ("hetzner", "hetzner", 2), ("google-cloud", "google", 1)),
        *(("100-nodes", "aws", 100), ("100-nodes", "hetzner", 98), ("100-nodes", "google", 100)),
    ],
)
def test_the_commands_of_the_guides_are_valid_for_warren_1_6(guide, provider, workers, tmp_path):
    paths = {"/builds/warren": fake_warren(tmp_path / "warren"), GLOBAL_EXAMPLE: EXAMPLE}
    counts, loads = {"manager": 1, "worker": workers, "generator": 1}, 0  # what gcloud creates
    for command in documented.commands(documented.cloud_recipe(guide), "ansible-playbook -i"):
        words = documented.adapted(command, paths)
        playbook = Path(words[3]).stem
        assert (documented.REPOSITORY / words[3]).is_file()
        given: dict[str, Any] = dict(word.split("=", 1) for word in words[5::2])
        if playbook.startswith("hosts-") and provider == "google":
            continue
        if playbook == "hosts-up":
            given |= {"workers": workers} if (guide, provider) == ("100-nodes", "hetzner") else {}
            found = plan(provider, **given)
            assert (found["errors"], found["warnings"]) == ([], [])
            counts, checked = found["missing"], given
        elif playbook != "hosts-down":
            groups = {f"{role}s": [f"{role}-{number}" for number in range(count)] for role, count in counts.items()}
            hosts = [host for group in groups.values() for host in group]
            own = {"warren_load_node_address": "10.77.0.2", "binary_program": {"dialect": "containers"}}
            around = Surroundings(
                "localhost", True, groups | {"all": hosts}, dict.fromkeys(hosts, own), {"HOME": "/home/me"}, "python3"
            )
            around = dataclasses.replace(around, services_file=lambda path: Path(path).read_text(encoding="utf-8"))
            if playbook.startswith("load-"):
                loads += 1
                given["scale"] = playbook.removeprefix("load-")
                for name in ("scale", "services", "services_file") if provider != "google" else ():
                    assert given.get(name) == ({"scale": "custom"} | checked).get(name), "hosts-up checked another load"
            cluster = cluster_facts.derive(
                Public({"warren_load_provider": provider, **given}, VARIABLES, given), around
            )
            assert cluster["errors"] == [], command
            assert cluster["image_archive"] or not cluster["container_hosts"], "real workers would use a registry"
            assert len(cluster["container_hosts"]) == workers
            if guide == "100-nodes" and playbook != "cluster-up":
                assert (cluster["per_node"], cluster["containers"]) == (6, 6 * workers)
    assert loads


@pytest.mark.parametrize(
    ("images", "error"),
    [
        (None, ""),
        ([{"architecture": "x86"}, {"architecture": "arm", "deprecated": "2026-01-01T00:00:00Z"}], ""),
        ([{"architecture": "x86", "deprecation": {"announced": "2026-01-01T00:00:00Z"}}], "deprecated the image"),
        ([{"architecture": "x86", "deprecated": "2026-01-01T00:00:00Z"}], "deprecated the image"),
        ([{"architecture": "arm"}], "no image debian-13 for x86:"),
        ([], "no image debian-13:"),
    ],
)
def test_hetzner_must_still_offer_the_image(images, error):
    errors = plan("hetzner", account={"images": images})["errors"]
    assert [error in text and "warren_load_machine_image" in text for text in errors] == ([True] if error else [])


def test_types_that_share_no_zone_are_refused():
    types = CAPACITY["aws"]["types"] | {"c6i.large": SMALL | {"zones": [A]}}
    assert refusal(account={"types": types}, warren_load_machine_types={"workers": "m6i.large"}) == (
        "No zone of eu-central-1 offers c6i.large and m6i.large: choose other warren_load_machine_types."
    )


def test_no_host_is_configured_without_a_valid_expiry():
    with pytest.raises(ValueError, match="'tomorrow' is not an expiry stamp"):
        aws.user_data("tomorrow")
