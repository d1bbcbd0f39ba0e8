# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts in clouds, from hosts-up to hosts-down, against clouds on loopback."""

from __future__ import annotations

import base64
import datetime as dt
import getpass
import json
import os
import re
import shutil
import socket
import subprocess
import sys
import threading
import time
from collections import Counter
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import TYPE_CHECKING, Any

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.hosts.aws import user_data
from ansible_collections.warren.load.plugins.plugin_utils.hosts.expiry import expiry_error
from ansible_collections.warren.load.plugins.plugin_utils.hosts.first_boot import cloud_config
from ansible_collections.warren.load.tests.support.aws_api import Aws, aws
from ansible_collections.warren.load.tests.support.clouds import Cloud, aws_environment, free_port, moto, needs
from ansible_collections.warren.load.tests.support.google_api import google, google_environment
from ansible_collections.warren.load.tests.support.hetzner_api import TOKEN, Hetzner, hetzner
from ansible_collections.warren.load.tests.support.loopback_http import serving
from ansible_collections.warren.load.tests.support.ssh_hosts import SSHD, make_key, sshd_command

if TYPE_CHECKING:
    from collections.abc import Iterator

on_aws = needs("amazon.aws", "boto3", "moto", "flask")
on_hetzner = needs("hetzner.hcloud", "requests", "dateutil")
on_google = needs("google.cloud", "requests", "google.auth")


# None of these may keep hosts-down from removing the hosts.
UNUSED_MISTAKES = {"runs": 12, "warren_load_spot": "maybe", "warren_load_binary": "{{nope}}", "warren_load_hodl": 1}


@pytest.fixture
def aws_cloud(tmp_path: Path) -> Iterator[tuple[Cloud, Aws]]:
    with moto(tmp_path) as backend, aws(backend) as (address, account):
        yield Cloud(tmp_path, "aws", aws_environment(address)), account


def move(inventory_file: Path, old: str, new: str) -> None:
    """Change the region or location in an inventory file."""
    inventory_file.write_text(inventory_file.read_text(encoding="utf-8").replace(old, new), encoding="utf-8")


def tags(instance: dict[str, Any]) -> dict[str, str]:
    return {tag["Key"]: tag["Value"] for tag in instance["Tags"]}


@on_aws
@pytest.mark.long
def test_aws_from_up_to_down(aws_cloud: tuple[Cloud, Aws]) -> None:
    cloud, account = aws_cloud
    account.ec2.run_instances(ImageId="ami-0debian13", MinCount=1, MaxCount=1, InstanceType="t3.small")
    before = account.everything()
    size = {"managers": 1, "workers": 2}

    unconfirmed = cloud.play("hosts-up", **size)
    assert unconfirmed.returncode == 2
    assert (
        "4 hosts on AWS cost money until they are removed. Nothing was created, because you did not confirm."
        in unconfirmed.output
    )
    assert account.everything() == before

    up = cloud.follow("aws", "hosts-up")
    assert up.returncode == 0
    for line in (
        "1 to create  c6i.large",
        "2 to create  t3.medium",
        "203.0.113.7/32, and from nowhere else",
        "USD an hour",
        "quota       8 vCPUs needed, 30 free",
        "real workers have enough memory for small (",
    ):
        assert line in up.output
    ours = [each for each in account.instances() if "Tags" in each]
    assert Counter(tags(each)["warren-load-role"] for each in ours) == {"manager": 1, "worker": 2, "generator": 1}
    assert {tags(each)["warren-load-run"] for each in ours} == {"cluster-1"}
    assert all(tags(each)["warren-load-expires"] for each in ours)
    stored = account.ec2.describe_instance_attribute(InstanceId=ours[0]["InstanceId"], Attribute="userData")
    assert base64.b64decode(stored["UserData"]["Value"]).decode() == user_data(tags(ours[0])["warren-load-expires"])
    (group,) = [
        each
        for each in account.ec2.describe_security_groups()["SecurityGroups"]
        if each["GroupName"].startswith("warren")
    ]
    allowed = {
        (
            rule["FromPort"],
            rule["ToPort"],
            *(each["CidrIp"] for each in rule["IpRanges"]),
            len(rule["UserIdGroupPairs"]),
        )
        for rule in group["IpPermissions"]
    }
    assert allowed == {(22, 22, "203.0.113.7/32", 0), (8080, 8080, 1), (7946, 7946, 1)}

    found = cloud.hosts()
    hosts = found["_meta"]["hostvars"]
    names = {f"{tags(each)['warren-load-role']}-{each['InstanceId']}": each for each in ours}
    assert set(hosts) == set(names)
    assert {name: len(found[name]["hosts"]) for name in ("managers", "workers", "generators")} == {
        "managers": 1,
        "workers": 2,
        "generators": 1,
    }
    for name, instance in names.items():
        assert hosts[name]["ansible_host"] == instance["PublicIpAddress"]
        assert hosts[name]["warren_load_node_address"] == instance["PrivateIpAddress"]
        assert hosts[name]["warren_load_host_id"] == instance["InstanceId"]

    again = cloud.play("hosts-up", **size)
    assert (again.returncode, again.changed) == (0, 0)

    # One has died; only that one is recreated.
    died = next(each for each in ours if tags(each)["warren-load-role"] == "worker")
    account.ec2.terminate_instances(InstanceIds=[died["InstanceId"]])
    healed = cloud.play("hosts-up", confirm="yes", **size)
    assert healed.returncode == 0
    assert "workers     1 to create, 1 there" in healed.output
    assert len(account.instances()) == 5

    another = cloud.play("hosts-up", confirm="yes", warren_load_owner="you.there", **size)
    assert another.returncode == 2
    assert "belong to me.here, and you are you.there: give your cluster another name" in another.output

    (cloud.folder / "home/.ssh/id_ed25519.pub").unlink()
    listed = cloud.play("hosts-list")
    assert "4 hosts (all regions)" in listed.output

    kept = cloud.play("hosts-down")
    assert kept.returncode == 2
    assert "Nothing was removed, because you did not confirm." in kept.output
    down = cloud.follow("aws", "hosts-down", **UNUSED_MISTAKES)
    assert down.returncode == 0
    assert "Nothing of cluster-1 costs money any more." in down.output
    assert account.everything() == before
    assert not cloud.pinned
    twice = cloud.play("hosts-down")
    assert (twice.returncode, twice.changed) == (0, 0)


@on_aws
@pytest.mark.long
def test_aws_with_104_hosts(aws_cloud: tuple[Cloud, Aws]) -> None:
    cloud, account = aws_cloud
    before = account.everything()
    older: dict[str, Any] = {"rpc": "ListTasks", "managers": 3}  # only Warren before v1.1 can have 3 managers

    refused = cloud.follow("100-nodes", "hosts-up", **older)
    assert refused.returncode == 2
    assert "need 208 vCPUs, but the quota in eu-central-1 is 32 and 0 are in use" in refused.output
    assert account.everything() == before

    account.vcpus = 208
    account.drained = {"RunInstances": 20, "TerminateInstances": 20}
    assert cloud.follow("100-nodes", "hosts-up", **older).returncode == 0
    assert account.launches == [1, 2, 1, 20, 20, 20, 20, 20]
    found = cloud.hosts()
    assert [len(found[group]["hosts"]) for group in ("managers", "workers", "generators")] == [3, 100, 1]

    down = cloud.follow("aws", "hosts-down")
    assert down.returncode == 0
    assert "Nothing of cluster-1 costs money any more." in down.output
    assert account.everything() == before
    assert account.throttled["RunInstances"]
    assert account.throttled["TerminateInstances"]


@on_aws
@pytest.mark.long
def test_aws_resumes_in_another_zone(aws_cloud: tuple[Cloud, Aws]) -> None:
    """Takes five minutes, since amazon.aws waits for capacity before it gives up."""
    cloud, account = aws_cloud
    before = account.everything()
    account.capacity = {"eu-central-1a": 2}
    full = cloud.follow("aws", "hosts-up")
    assert full.returncode == 2
    assert "(InsufficientInstanceCapacity): 2 of 4 exist" in full.output
    assert "choose another warren_load_zone" in full.output

    assert cloud.follow("aws", "hosts-up", warren_load_zone="eu-central-1b").returncode == 0
    placed = Counter(
        (tags(instance)["warren-load-role"], instance["Placement"]["AvailabilityZone"])
        for instance in account.instances()
    )
    assert placed == {
        ("manager", "eu-central-1a"): 1,
        ("generator", "eu-central-1a"): 1,
        ("worker", "eu-central-1b"): 2,
    }
    (routes,) = account.ec2.describe_route_tables(Filters=[{"Name": "tag-key", "Values": ["warren-load-run"]}])[
        "RouteTables"
    ]
    assert {each["SubnetId"] for each in routes["Associations"]} == {each["SubnetId"] for each in account.instances()}

    assert cloud.follow("aws", "hosts-down").returncode == 0
    assert account.everything() == before


@on_aws
@pytest.mark.long
def test_aws_refuses_half_way_and_hosts_down_goes_on_past_errors(aws_cloud: tuple[Cloud, Aws]) -> None:
    cloud, account = aws_cloud
    before = account.everything()
    account.vcpus, account.denied = 4, {"GetServiceQuota"}
    refused = cloud.play("hosts-up", managers=1, workers=2, warren_load_spot=True, confirm="yes")
    assert refused.returncode == 2
    assert "not checked (servicequotas:GetServiceQuota failed with AccessDeniedException)" in refused.output
    assert (
        "because a quota is reached (VcpuLimitExceeded): 2 of 4 exist, are tagged and are being billed"
        in refused.output
    )
    assert "Traceback" not in refused.output

    protected = account.instances()[0]["InstanceId"]
    account.ec2.modify_instance_attribute(InstanceId=protected, DisableApiTermination={"Value": True})
    ours = [{"ResourceType": "volume", "Tags": [{"Key": "warren-load-run", "Value": "cluster-1"}]}]
    snapshot = account.ec2.describe_snapshots()["Snapshots"][0]["SnapshotId"]  # as for a root volume
    made = account.ec2.create_volume(
        AvailabilityZone="eu-central-1a", Size=20, SnapshotId=snapshot, TagSpecifications=ours
    )
    volume = made["VolumeId"]
    partly = cloud.follow("aws", "hosts-down")
    assert partly.returncode == 2
    assert "OperationNotPermitted" in partly.output
    billed = partly.output.partition("Still costing money:")[2]
    assert f"host {protected} (c6i.large, running)" in billed
    assert f"volume {volume} (20 GB, not attached)" in billed
    assert [each["InstanceId"] for each in account.instances()] == [protected]
    assert (account.everything()["keys"], account.everything()["templates"]) == (0, 0)

    account.ec2.modify_instance_attribute(InstanceId=protected, DisableApiTermination={"Value": False})
    account.ec2.delete_volume(VolumeId=volume)
    account.denied = {"DeleteInternetGateway"}
    denied = cloud.follow("aws", "hosts-down")
    assert denied.returncode == 2
    assert "UnauthorizedOperation" in denied.output
    assert "Nothing of cluster-1 costs money any more." in denied.output
    assert account.everything() - before == {"gateways": 1}

    account.denied = set()
    assert cloud.follow("aws", "hosts-down").returncode == 0
    assert account.everything() == before


@on_aws
@pytest.mark.long
def test_aws_hosts_are_not_hidden_by_a_changed_region(aws_cloud: tuple[Cloud, Aws]) -> None:
    cloud, account = aws_cloud
    ours = {"warren-load-run": "cluster-1", "warren-load-role": "manager", "warren-load-owner": "me.here"}
    tagged = [{"ResourceType": "instance", "Tags": [{"Key": key, "Value": value} for key, value in ours.items()]}]
    account.ec2.run_instances(ImageId="ami-0debian13", MinCount=2, MaxCount=2, TagSpecifications=tagged)
    account.denied_regions = {"us-east-1"}
    move(cloud.inventory / "aws_ec2.yml", "eu-central-1", "eu-west-1")

    up = cloud.play("hosts-up", confirm="yes")
    assert (up.returncode, up.changed, account.launches) == (2, 0, [])
    assert "cluster-1 already has 2 hosts in eu-central-1, which you still pay for" in up.output

    listed = cloud.play("hosts-list")
    assert listed.returncode == 0
    assert all(each["InstanceId"] in listed.output for each in account.instances())
    assert "Could not search for hosts in us-east-1 (UnauthorizedOperation)." in listed.output

    for arguments, code in ((["--check"], 0), ([], 2)):
        down = cloud.play("hosts-down", *arguments, confirm="yes")
        assert (down.returncode, len(account.instances())) == (code, 2)
        assert "Still costing money outside eu-west-1: cluster-1 of me.here has 2 hosts in eu-central-1." in down.output

    move(cloud.inventory / "aws_ec2.yml", "eu-west-1", "eu-central-1")
    assert cloud.play("hosts-down", confirm="yes").returncode == 0
    assert account.instances() == []


@on_aws
@pytest.mark.long
def test_aws_managers_can_get_a_faster_disk(aws_cloud: tuple[Cloud, Aws]) -> None:
    cloud, account = aws_cloud
    played = cloud.play("hosts-up", managers=1, workers=0, warren_load_manager_disk_type="io2", confirm="yes")
    assert played.returncode == 0, played.output
    assert "io2 with 3000 IOPS for new managers" in played.output
    assert account.volumes == [("io2", "3000"), ("gp3", "3000")]  # the manager, then the generator


@on_aws
@pytest.mark.long
def test_aws_hosts_get_the_architecture_and_root_device_that_they_need(aws_cloud: tuple[Cloud, Aws]) -> None:
    cloud, account = aws_cloud
    size: dict[str, Any] = {"managers": 1, "workers": 0, "confirm": "yes"}
    ubuntu = cloud.play("hosts-up", generators=0, warren_load_machine_image="ami-0ubuntu", **size)
    mixed = cloud.play("hosts-up", warren_load_machine_types={"generators": "t4g.medium"}, **size)
    assert (ubuntu.returncode, mixed.returncode) == (0, 0)
    assert {
        each["InstanceType"]: (each["ImageId"], [disk["DeviceName"] for disk in each["BlockDeviceMappings"]])
        for each in account.instances()
    } == {"c6i.large": ("ami-0ubuntu", ["/dev/sda1"]), "t4g.medium": ("ami-0debian13arm", ["/dev/xvda"])}


@on_aws
def test_aws_without_credentials(tmp_path: Path) -> None:
    with serving(BaseHTTPRequestHandler) as address:
        cloud = Cloud(tmp_path, "aws", {"AWS_ENDPOINT_URL": address})
        refused = cloud.play("hosts-up", confirm="yes")
    assert refused.returncode == 2
    assert "because there are no credentials: set AWS_PROFILE" in refused.output
    assert "Traceback" not in refused.output


@pytest.fixture
def hetzner_cloud(tmp_path: Path, request: pytest.FixtureRequest) -> Iterator[tuple[Cloud, Hetzner]]:
    with hetzner(limit=getattr(request, "param", 1000)) as (address, api):
        yield Cloud(tmp_path, "hetzner", {"HCLOUD_ENDPOINT": address, "HCLOUD_TOKEN": TOKEN}), api


def counts(api: Hetzner) -> dict[str, int]:
    return {kind: len(records) for kind, records in api.there.items() if records}


@on_hetzner
def test_hetzner_from_up_to_down(hetzner_cloud: tuple[Cloud, Hetzner]) -> None:
    cloud, api = hetzner_cloud
    api.make_servers({"name": "somebody-elses"})
    api.sold_out, api.page_limit = {"cx23"}, 3

    up = cloud.follow("hetzner", "hosts-up", workers=1)
    assert up.returncode == 0
    assert "workers: cpx22, the cheapest amd64 type with at least 2 vCPUs and 4 GB in stock" in up.output
    assert "about 0.06 EUR an hour" in up.output
    assert TOKEN not in up.output
    ours = [each for each in api.there["servers"].values() if each["labels"]]
    assert {each["server_type"]["name"] for each in ours} == {"cpx22"}
    assert {each["user_data"] for each in ours} == {cloud_config()}
    assert {each["name"] for each in ours} == {"cluster-1-manager-1", "cluster-1-worker-1", "cluster-1-generator-1"}
    (firewall,) = api.there["firewalls"].values()
    (rule,) = firewall["rules"]
    assert (rule["direction"], rule["port"], rule["source_ips"]) == ("in", "22", ["203.0.113.7/32"])
    assert all(each["public_net"]["firewalls"][0]["id"] == firewall["id"] for each in ours)

    hosts = cloud.hosts()["_meta"]["hostvars"]
    assert set(hosts) == {"manager-1", "worker-1", "generator-1"}
    for each in ours:
        known = hosts[each["labels"]["warren-load-host"]]
        assert known["ansible_host"] == each["public_net"]["ipv4"]["ip"]
        assert known["warren_load_node_address"] == each["private_net"][0]["ip"]
        assert known["warren_load_host_id"] == each["id"]

    (cloud.folder / "home/.ssh/id_ed25519.pub").unlink()
    down = cloud.follow("hetzner", "hosts-down", **UNUSED_MISTAKES)
    assert down.returncode == 0
    assert "Nothing of cluster-1 costs money any more." in down.output
    assert counts(api) == {"servers": 1}
    assert not cloud.pinned


@on_hetzner
@pytest.mark.long
def test_a_deprecated_hetzner_image_is_refused_by_the_plan(hetzner_cloud: tuple[Cloud, Hetzner]) -> None:
    cloud, api = hetzner_cloud
    api.image["deprecation"] = {"announced": "2026-10-01T00:00:00Z", "unavailable_after": "2027-01-01T00:00:00Z"}
    refused = cloud.play("hosts-up", workers=1)
    assert (refused.returncode, counts(api)) == (2, {})
    assert "Hetzner has deprecated the image debian-13" in refused.output


@on_hetzner
@pytest.mark.long
def test_hetzner_refuses_what_cannot_work_before_it_creates_anything(hetzner_cloud: tuple[Cloud, Hetzner]) -> None:
    cloud, api = hetzner_cloud
    refused = cloud.follow("hetzner", "hosts-up", managers=3, workers=100, scale="massive")
    assert refused.returncode == 2
    for reason in ("would have 104 servers", "cannot form a cluster of 3 managers", "all 10000 containers on one"):
        assert reason in refused.output
    assert counts(api) == {}
    assert "Warning: Warren is unlikely to hold 10000 containers" in refused.output
    checked = cloud.play("hosts-up", "--check", workers=90)
    assert (checked.returncode, counts(api)) == (0, {})
    assert "Warning: Warren is unlikely to hold load-large.yml or load-massive.yml" in checked.output
    recipe = cloud.follow("100-nodes", "hosts-up", workers=0)
    assert (recipe.returncode, counts(api)["servers"]) == (0, 2)
    assert "Warning" not in recipe.output


@on_hetzner
@pytest.mark.long
def test_hetzner_hosts_are_not_hidden_by_a_changed_location(hetzner_cloud: tuple[Cloud, Hetzner]) -> None:
    cloud, api = hetzner_cloud
    size: dict[str, Any] = {"managers": 1, "generators": 0, "confirm": "yes"}
    api.closed = {"fsn1"}
    closed = cloud.play("hosts-up", workers=0, **size)
    assert (closed.returncode, counts(api)) == (2, {})
    assert "2 vCPUs and 4 GB in fsn1 at the moment: set locations in hcloud.yml to nbg1." in closed.output

    move(cloud.inventory / "hcloud.yml", "fsn1", "nbg1")
    assert cloud.play("hosts-up", workers=0, **size).returncode == 0

    api.closed = set()
    move(cloud.inventory / "hcloud.yml", "nbg1", "fsn1")
    split = cloud.play("hosts-up", workers=2, **size)
    assert (split.returncode, counts(api)["servers"]) == (2, 1)
    assert "cluster-1 already has 1 server in nbg1, which you still pay for" in split.output
    assert "nbg1" in cloud.play("hosts-list").output
    assert cloud.play("hosts-down", confirm="yes").returncode == 0
    assert counts(api) == {}


@on_hetzner
@pytest.mark.long
def test_hetzner_waits_out_throttling_and_hosts_down_goes_on_past_errors(
    hetzner_cloud: tuple[Cloud, Hetzner], monkeypatch: pytest.MonkeyPatch
) -> None:
    cloud, api = hetzner_cloud

    def throttle_first_attempt(request: str) -> None:
        """Hetzner's client tries 6 times before its module fails."""
        api.throttle = {request}

        def release() -> None:
            deadline = time.monotonic() + 300
            while api.requests.count(request) < 6 and time.monotonic() < deadline:
                time.sleep(0.05)
            with api.lock:
                api.throttle = set()

        threading.Thread(target=release, daemon=True).start()

    throttle_first_attempt("POST /v1/servers")
    assert cloud.follow("hetzner", "hosts-up", workers=1, hetzner_hosts_at_a_time=1).returncode == 0
    protected, throttled, _other = api.there["servers"].values()

    protected["protection"]["delete"] = True
    throttle_first_attempt(f"DELETE /v1/servers/{throttled['id']}")
    partly = cloud.follow("hetzner", "hosts-down", hetzner_hosts_at_a_time=1)
    assert partly.returncode == 2
    assert "server is protected" in partly.output
    assert "rate_limit_exceeded" not in partly.output
    assert "host manager-1 (cx23, running)" in partly.output.partition("Still costing money:")[2]
    assert counts(api) == {"servers": 1, "networks": 1, "firewalls": 1}

    def make_then_throttle(asked: dict[str, Any]) -> dict[str, Any]:
        """The server exists when its module fails."""
        monkeypatch.undo()
        made = api.make_servers(asked)
        throttle_first_attempt(f"GET /v1/actions/{made['action']['id']}")
        return made

    monkeypatch.setattr(api, "make_servers", make_then_throttle)
    api.spend_request("refill")
    api.budget = 20
    paced = cloud.follow("hetzner", "hosts-up", workers=1)
    assert paced.returncode == 0
    assert "s for Hetzner's rate limit of 3600 requests per hour." in paced.output
    assert counts(api)["servers"] == 3


@on_hetzner
@pytest.mark.long
def test_hetzner_asks_again_for_an_ipv4_address(hetzner_cloud: tuple[Cloud, Hetzner]) -> None:
    answers = [b"2001:db8::7\n", b"203.0.113.9\n"]

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(200)
            self.end_headers()
            self.wfile.write(answers.pop(0))

    with serving(Handler) as address:
        plan = hetzner_cloud[0].play("hosts-up", "--check", warren_load_ssh_from="", hetzner_hosts_address_url=address)
    assert plan.returncode == 0
    assert "SSH from    203.0.113.9/32" in plan.output


@on_hetzner
@pytest.mark.long
def test_an_old_hetzner_collection_is_refused(hetzner_cloud: tuple[Cloud, Hetzner], tmp_path: Path) -> None:
    cloud, api = hetzner_cloud
    old = tmp_path / "old/ansible_collections/hetzner/hcloud"
    old.mkdir(parents=True)
    (old / "MANIFEST.json").write_text(json.dumps({"collection_info": {"version": "5.4.0"}}), encoding="utf-8")
    cloud.environment["ANSIBLE_COLLECTIONS_PATH"] = f"{tmp_path / 'old'}:collections"
    refused = cloud.follow("hetzner", "hosts-up")
    assert refused.returncode == 2
    assert "The collection hetzner.hcloud 5.4.0 is too old" in refused.output
    assert counts(api) == {}


@on_hetzner
@pytest.mark.long
@pytest.mark.parametrize("hetzner_cloud", [2], indirect=True)
def test_hetzner_refuses_half_way_and_is_mended(hetzner_cloud: tuple[Cloud, Hetzner]) -> None:
    cloud, api = hetzner_cloud
    size = {"managers": 1, "workers": 2}
    unconfirmed = cloud.play("hosts-up", **size)
    assert unconfirmed.returncode == 2
    assert "4 hosts on Hetzner cost money until they are removed. Nothing was created" in unconfirmed.output
    assert counts(api) == {}

    refused = cloud.play("hosts-up", confirm="yes", **size)
    assert refused.returncode == 2
    assert (
        "because a quota is reached (resource_limit_exceeded): 2 of 4 exist, are tagged and are being billed"
        in refused.output
    )
    assert all(each["labels"]["warren-load-run"] == "cluster-1" for each in api.there["servers"].values())

    # There is room again. One is off, one has died: what is missing is made and started, and nothing else changes.
    api.limit = 1000
    off, dead = api.there["servers"].values()
    off["status"] = "off"
    del api.there["servers"][dead["id"]]
    healed = cloud.play("hosts-up", confirm="yes", **size)
    assert (healed.returncode, healed.changed) == (0, 2)
    assert [each["status"] for each in api.there["servers"].values()] == ["running"] * 4
    assert off["id"] in api.there["servers"]

    for each in api.there["servers"].values():
        each["labels"]["warren-load-expires"] = "20200101T000000Z"
    listed = cloud.play("hosts-list")
    assert listed.output.count("EXPIRED 2020-01-01 00:00 UTC") == 4
    (offer,) = (line for line in listed.output.splitlines() if "To remove the hosts of cluster-1" in line)
    assert offer.endswith("playbooks/hosts-down.yml -e warren_load_owner=me.here -e warren_load_cluster=cluster-1")

    assert cloud.play("hosts-down", confirm="yes").returncode == 0
    assert counts(api) == {}
    twice = cloud.play("hosts-down")
    assert (twice.returncode, twice.changed) == (0, 0)


@on_hetzner
@pytest.mark.parametrize(
    ("token", "sentence"),
    [
        ("", "There are no credentials for Hetzner: set HCLOUD_TOKEN"),
        pytest.param("wrong", "because the credentials were rejected", marks=pytest.mark.long),
    ],
)
def test_hetzner_without_credentials(hetzner_cloud: tuple[Cloud, Hetzner], token: str, sentence: str) -> None:
    cloud, _api = hetzner_cloud
    cloud.environment["HCLOUD_TOKEN"] = token
    refused = cloud.play("hosts-up", confirm="yes")
    assert refused.returncode == 2
    assert sentence in refused.output
    assert "Traceback" not in refused.output


@pytest.fixture
def sshd_port(tmp_path: Path) -> Iterator[int]:
    """The port of an sshd on loopback that accepts the keys in the file `authorized`."""
    if os.geteuid() == 0:
        Path("/run/sshd").mkdir(exist_ok=True)  # sshd needs it when run as root
    port = free_port()
    command = sshd_command(f"127.0.0.1:{port}", make_key(tmp_path / "host-key"), tmp_path / "authorized")
    with subprocess.Popen([*command, "-D"], stderr=subprocess.DEVNULL) as server:
        try:
            deadline = time.monotonic() + 20
            while True:
                with socket.socket() as probe:
                    if probe.connect_ex(("127.0.0.1", port)) == 0:
                        break
                assert time.monotonic() < deadline, "sshd does not listen"
                time.sleep(0.05)
            yield port
        finally:
            server.terminate()


@pytest.mark.long
@pytest.mark.skipif(SSHD is None or not shutil.which("ssh"), reason="sshd or ssh not installed")
@pytest.mark.parametrize("provider", [pytest.param("aws", marks=on_aws), pytest.param("hetzner", marks=on_hetzner)])
def test_only_one_host_is_created_until_the_login_works(
    provider: str, sshd_port: int, tmp_path: Path, request: pytest.FixtureRequest
) -> None:
    cloud, api = request.getfixturevalue(f"{provider}_cloud")

    def billed() -> int:
        return len(api.instances() if provider == "aws" else api.there["servers"])

    python = {"ansible_python_interpreter": sys.executable}
    for group in ("managers", "workers", "generators"):
        # Without the local connection that the other tests use.
        (cloud.inventory / f"group_vars/{group}.yml").write_text(json.dumps(python), encoding="utf-8")
    cloud.environment["ANSIBLE_SSH_ARGS"] = "-F none -o ControlMaster=no -o ControlPath=none"
    # Every host is the one sshd, not the address that the fake made up.
    ssh: dict[str, Any] = {"ansible_host": "127.0.0.1", "ansible_port": sshd_port, "ansible_user": getpass.getuser()}
    key = make_key(tmp_path / "my key")
    given = ssh | {"managers": 1, "workers": 1, "confirm": "yes", "warren_load_ssh_public_key": f"{key}.pub"}

    for _attempt in range(2):
        denied = cloud.play("hosts-up", warren_load_answer_deadline=3, **given)
        assert denied.returncode == 2
        assert billed() == 1
        (manager,) = re.findall(r"Cannot log in to (manager-\S+) as \S+ because it rejects the user or", denied.output)
        assert f"{manager} costs money until you run hosts-down; 2 more hosts will be created" in denied.output

    shutil.copy(f"{key}.pub", tmp_path / "authorized")
    assert cloud.play("hosts-up", **given).returncode == 0
    assert billed() == 3
    (pins,) = [path for path in cloud.pinned if not path.suffix]
    assert len(pins.read_text().splitlines()) == 3, "each host's key is pinned once, under the host's id"

    later = cloud.run(["ansible", "-i", str(cloud.inventory), "workers", "-m", "ansible.builtin.ping"], **ssh)
    assert later.returncode == 0

    assert cloud.play("hosts-down", confirm="yes").returncode == 0
    assert (billed(), cloud.pinned) == (0, [])


@on_google
def test_google_inventory(tmp_path: Path) -> None:
    with google(tmp_path) as api:
        cloud = Cloud(tmp_path, "gcp", google_environment(api))
        # The shipped file names no real project, and the fake takes a ready token instead of a log-in.
        cloud.original = cloud.inventory
        config = cloud.inventory / "gcp_compute.yml"
        text = config.read_text(encoding="utf-8").replace("auth_kind: application", "auth_kind: accesstoken")
        config.write_text(text, encoding="utf-8")
        found = cloud.hosts()
        assert found["managers"]["hosts"] == ["wl-manager"]
        assert found["workers"]["hosts"] == ["wl-worker"]
        assert "generators" not in found
        manager = found["_meta"]["hostvars"]["wl-manager"]
        assert manager["ansible_host"] == "198.51.100.10"
        assert manager["warren_load_node_address"] == "10.132.0.10"
        late = dt.datetime(2026, 11, 23, 17, 50, tzinfo=dt.UTC)
        variables = {"groups": {"managers": ["wl-manager"]}, "hostvars": found["_meta"]["hostvars"]}
        assert "wl-manager terminates in 10 min" in expiry_error(variables, 60, late)
        assert api.filters == ["labels.warren-load-run = cluster-1 AND status = RUNNING"]

        up = cloud.play("hosts-up", confirm="yes")
        assert up.returncode == 2
        assert "warren_load_provider is 'google', so its hosts cannot be created" in up.output
