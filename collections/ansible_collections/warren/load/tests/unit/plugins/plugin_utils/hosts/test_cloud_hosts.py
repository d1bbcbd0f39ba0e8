# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import datetime as dt
import errno
import sys
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
import yaml
from hypothesis import given
from hypothesis import strategies as st

from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import shell
from ansible_collections.warren.load.plugins.plugin_utils.hosts import (
    cloud_hosts,
    cloud_listing,
    cloud_plan,
    failures,
    hetzner,
)
from ansible_collections.warren.load.plugins.plugin_utils.settings.declarations import SHORT_NAMES
from ansible_collections.warren.load.plugins.plugin_utils.settings.values import Public

ROOT = Path(__file__).resolve().parents[9]
NOW = dt.datetime(2026, 11, 23, 12, 0, tzinfo=dt.UTC)
KEY = "/home/me/.ssh/id_ed25519.pub"
LACKING: frozenset[str] = frozenset()


def facts(
    provider: str = "aws",
    lacking: frozenset[str] = LACKING,
    environment: dict[str, str] | None = None,
    content: dict[str, Any] | None = None,
    version: str = "99.0.0",
    **values: Any,
) -> dict[str, Any]:
    """For an inventory as it is shipped, unless its content is given."""
    folder = ROOT / "inventories" / provider
    around = cloud_hosts.ExternalInputs(
        sources=[str(folder)],
        environment={"HOME": "/home/me", "HCLOUD_TOKEN": "x"} if environment is None else environment,
        owner="me.laptop",
        now=NOW,
        read=lambda path: yaml.safe_load(Path(path).read_text(encoding="utf-8")) if content is None else content,
        is_file=lambda path: path == KEY or Path(path).is_file(),
        installed=lambda name: name not in lacking,
        version=lambda name: version,
        services_file=lambda path: Path(path).read_text(encoding="utf-8"),
    )
    public = Public({"warren_load_provider": provider, **values}, extra_var_names=tuple(SHORT_NAMES))
    return cloud_hosts.derive(public, around)


def row(role: str, name: str = "i-1", **more: str) -> dict[str, str]:
    return {
        "run": "cluster-1",
        "role": role,
        "owner": "me.laptop",
        "expires": "20261123T200000Z",
        "id": name,
        "name": name,
        "type": "c6i.large",
        "state": "running",
        "address": "198.51.100.1",
        "place": "eu-central-1a",
        "made": "",
        **more,
    }


@pytest.mark.parametrize(
    ("provider", "place", "types"),
    [("aws", "eu-central-1", {"c6i.large", "t3.medium"}), ("hetzner", "fsn1", {"cx23"})],
)
def test_the_shipped_inventories_say_what_is_made(provider: str, place: str, types: set[str]) -> None:
    found = facts(provider)
    assert found["errors"] == []
    assert (found["name"], found["place"], found["resource"]) == ("cluster-1", place, "warren-load-cluster-1")
    assert found["counts"] == {"manager": 3, "worker": 2, "generator": 1}
    assert set(found["types"].values()) == types
    assert found["tags"] == {
        "warren-load-run": "cluster-1",
        "warren-load-owner": "me.laptop",
        "warren-load-expires": "20261123T200000Z",
    }


@pytest.mark.parametrize(
    ("provider", "values", "sentence"),
    [
        ("aws", {"warren_load_cluster": "Big One"}, "The hosts' name is 'Big One' (set by warren-load-run in "),
        ("hetzner", {"warren_load_spot": True}, "warren_load_spot is set, but Hetzner has no spot instances"),
        ("aws", {"warren_load_ssh_from": "home"}, "warren_load_ssh_from is 'home': give the address or network"),
        (
            "aws",
            {"warren_load_ssh_from": "0.0.0.0/0"},
            "warren_load_ssh_from is 0.0.0.0/0, which would open SSH to the whole internet",
        ),
        (
            "aws",
            {"warren_load_ssh_public_key": "/no.pub"},
            "warren_load_ssh_public_key is '/no.pub', which is not a file",
        ),
        ("aws", {"warren_load_machine_types": {"boss": "x"}}, "warren_load_machine_types is {'boss': 'x'}: give one"),
        (
            "aws",
            {"warren_load_machine_prices": "cheap"},
            "warren_load_machine_prices is 'cheap': give the hourly price",
        ),
        ("aws", {"warren_load_machine_prices": {"a": "inf"}}, "warren_load_machine_prices is "),
        ("aws", {"warren_load_machine_prices": {"a": 10**400}}, "warren_load_machine_prices is "),
        ("aws", {"services": 9000, "replicas": 90}, "warren_load_services and warren_load_replicas would make 810000"),
        ("aws", {"workers": 10**8}, "warren_load_worker_hosts is '100000000': it must be a whole number, 0 to 1000."),
        ("aws", {"warren_load_expires_after": 0}, "warren_load_expires_after is '0': give a time from 0.25 hours"),
        ("aws", {"generators": "no"}, "warren_load_generator_hosts is 'no': it must be a whole number, 0 to 100."),
        ("aws", {"managers": 0}, "warren_load_manager_hosts is '0': it must be a whole number, 1 to 100"),
        ("aws", {"environment": {}}, "There is no SSH key in ~/.ssh: give your SSH public key"),
        ("hetzner", {"environment": {"HOME": "/home/me"}}, "There are no credentials for Hetzner: set HCLOUD_TOKEN"),
        (
            "aws",
            {"lacking": frozenset({"ansible_collections.amazon.aws"})},
            "The collection amazon.aws is not installed. Run: ",
        ),
        ("aws", {"version": "9.5.0"}, "The collection amazon.aws 9.5.0 is too old"),
        ("hetzner", {"version": "5.4.0"}, "The collection hetzner.hcloud 5.4.0 is too old"),
        ("aws", {"lacking": frozenset({"boto3"})}, "Ansible's Python lacks boto3. Run: "),
        (
            "hetzner",
            {"lacking": frozenset({"requests", "dateutil"})},
            "Ansible's Python lacks requests and python-dateutil. Run: "
            + shell.pip_install("requests", "python-dateutil"),
        ),
        (
            "aws",
            {"content": {"regions": ["a", "b"], "filters": {"tag:warren-load-run": "x"}}},
            "regions in ",
        ),
    ],
)
def test_wrong_settings_are_a_sentence_each(provider: str, values: dict[str, Any], sentence: str) -> None:
    (error,) = facts(provider, **values)["errors"]
    assert error.startswith(sentence)


def test_the_default_key_is_one_that_the_cloud_accepts(tmp_path: Path) -> None:
    (tmp_path / ".ssh").mkdir()
    environment = {"HOME": str(tmp_path), "HCLOUD_TOKEN": "x"}
    (tmp_path / ".ssh/id_ecdsa.pub").write_text("ecdsa-sha2-nistp256 AAAA", encoding="utf-8")
    assert "AWS accepts only ed25519 and rsa keys" in facts(environment=environment)["errors"][0]
    (tmp_path / ".ssh/id_rsa.pub").write_text("ssh-rsa AAAA", encoding="utf-8")
    for provider, name in (("aws", "id_rsa.pub"), ("hetzner", "id_ecdsa.pub")):
        found = facts(provider, environment=environment)
        assert (found["errors"], Path(found["ssh_public_key"]).name) == ([], name)


@pytest.mark.parametrize(
    ("provider", "text", "flaw"),
    [
        ("aws", "ecdsa-sha2-nistp256 AAAA", "has the type ecdsa-sha2-nistp256, but AWS accepts only ed25519 and rsa"),
        ("aws", "sk-ssh-ed25519@openssh.com AAAA", "has the type sk-ssh-ed25519@openssh.com"),
        ("aws", "", "is not an SSH public key"),
        ("hetzner", "-----BEGIN OPENSSH PRIVATE KEY-----", "is a private key"),
    ],
)
def test_a_key_that_must_not_be_uploaded_is_refused(provider: str, text: str, flaw: str, tmp_path: Path) -> None:
    (tmp_path / "key").write_text(text, encoding="utf-8")
    (error,) = facts(provider, warren_load_ssh_public_key=str(tmp_path / "key"))["errors"]
    assert f"which {flaw}" in error


def test_an_inventory_without_its_file_is_a_sentence() -> None:
    around = cloud_hosts.ExternalInputs(
        ["/nowhere"], {"HOME": "/home/me"}, "me", NOW, lambda path: {}, lambda path: path == KEY
    )
    errors = cloud_hosts.derive(Public({"warren_load_provider": "aws"}), around)["errors"]
    assert errors[-1].startswith("The inventory has no file that ends in aws_ec2.yml")


def test_only_what_is_missing_is_planned_and_paid_for() -> None:
    settings = facts(workers=3, warren_load_ssh_from="203.0.113.7")
    there = [row("manager", f"i-{number}") for number in range(3)] + [row("worker", "i-9"), row("worker", run="other")]
    plan = cloud_plan.plan(settings, there, NOW)
    assert plan["missing"] == {"manager": 0, "worker": 2, "generator": 1}
    assert plan["total"] == 3
    assert plan["foreign"] == []
    # 2 x 0.0416 + 0.085, and 3 x (0.005 + 20 GB x 0.08 / 730)
    assert "about 0.19 USD an hour, 1.52 USD until then" in plan["text"]
    assert "workers     2 to create, 1 there  t3.medium" in plan["text"]
    assert "until       2026-11-23 20:00 UTC, in 8 h" in plan["text"]


def test_only_managers_get_and_pay_for_the_faster_disk() -> None:
    usual, faster = (
        cloud_plan.plan(facts(managers=1, workers=2, warren_load_ssh_from="203.0.113.7", **more), [], NOW)
        for more in ({}, {"warren_load_manager_disk_type": "io2"})
    )
    gp3 = {"volume_size": 20, "volume_type": "gp3", "delete_on_termination": True}
    assert usual["volumes"] == dict.fromkeys(("manager", "worker", "generator"), gp3)
    assert faster["volumes"] == usual["volumes"] | {"manager": gp3 | {"volume_type": "io2", "iops": 3000}}
    # 3000 x 0.065 / 730, and 20 GB x (0.125 - 0.08) / 730
    assert "about 0.28 USD an hour" in usual["text"]
    assert "about 0.55 USD an hour" in faster["text"]
    assert "io2 with 3000 IOPS for new managers" in faster["text"]


def test_names_are_made_up_to_the_number_beside_those_that_are_taken() -> None:
    plan = cloud_plan.plan(facts("hetzner", workers=3), [row("worker", "worker-2")], NOW)
    assert plan["names"]["worker"] == ["worker-1", "worker-3"]
    assert plan["extra"] == {"manager": 0, "worker": 0, "generator": 0}


def test_what_is_another_owners_too_much_or_asleep_is_told() -> None:
    there = [row("manager", "i-1", owner="you"), row("manager", "i-2", state="stopped")]
    plan = cloud_plan.plan(facts(managers=1), there, NOW)
    assert (plan["foreign"], plan["extra"]["manager"], plan["asleep"]) == (["you"], 1, ["i-2"])


def test_an_unknown_price_is_no_number() -> None:
    plan = cloud_plan.plan(facts(warren_load_machine_types="x9.huge"), [], NOW)
    assert "cost        unknown for x9.huge: give the hourly price in warren_load_machine_prices" in plan["text"]
    settings = facts(
        warren_load_machine_types="x9.huge", warren_load_machine_prices={"x9.huge": 10}, managers=1, workers=0
    )
    assert "about 20.01 USD an hour" in cloud_plan.plan(settings, [], NOW)["text"]


def test_the_table_marks_what_has_expired() -> None:
    there = [
        row("manager", "i-1"),
        row("worker", "i-2", expires="20261123T110000Z", run="old"),
        row("worker", expires="?"),
    ]
    text = cloud_listing.table(there, NOW, "eu-central-1")
    assert "EXPIRED 2026-11-23 11:00 UTC" in text
    assert "EXPIRED (no readable date)" in text
    assert text.count("EXPIRED") == 2
    assert "3 hosts (eu-central-1), 2 of them expired.\nTo remove the hosts of " in text
    assert " -e warren_load_cluster=" in text.splitlines()[-1]
    assert cloud_listing.table([], NOW, "x") == "No warren.load hosts exist (x)."


@pytest.mark.parametrize(
    ("words", "part"),
    [
        (
            "Failed to create new EC2 instance: An error occurred (VcpuLimitExceeded) when calling the RunInstances",
            "a quota is reached (VcpuLimitExceeded): 1 of 6 exist, are tagged and are being billed. Either run "
            "hosts-down to remove",
        ),
        ("An error occurred (InsufficientInstanceCapacity) when", "the location cannot supply that machine type"),
        ("An error occurred (AuthFailure) when calling", "the credentials were rejected: 1 of 6"),
        ("An error occurred (AuthFailure.ServiceLinkedRoleCreationNotPermitted) when", "iam:CreateServiceLinkedRole"),
        ("An error occurred (AuthFailure.Other) when calling: Because.", "when calling: Because'"),
        ("An error occurred (UnauthorizedOperation) when", "the credentials lack permission: 1 of 6"),
        ("Unable to locate credentials", "there are no credentials: 1 of 6"),
        ('Could not connect to the endpoint URL: "http', "the API cannot be reached: 1 of 6"),
        ("server limit reached (resource_limit_exceeded, x)", "a quota is reached (resource_limit_exceeded): 1 of 6"),
        ("An error occurred (RequestLimitExceeded) when", "still throttling API requests (RequestLimitExceeded)"),
        ("limit reached (rate_limit_exceeded, x)", "and wait a few minutes"),
        ("Task failed: Module failed: odd\n  thing.", "the API returned 'odd thing': 1 of 6"),
    ],
)
def test_a_refusal_is_one_sentence_with_a_remedy(words: str, part: str) -> None:
    sentence = failures.explain_api_error(cloud_hosts.CLOUDS["aws"], facts(), words, [row("manager")])
    assert part in sentence
    assert sentence.endswith("and run hosts-up again to create the missing hosts.")
    assert "\n" not in sentence
    assert "exists. Either run hosts-down" in failures.explain_api_error(cloud_hosts.CLOUDS["aws"], facts(), words, [])
    assert failures.explain_api_error(cloud_hosts.CLOUDS["aws"], facts(), words, None).startswith(
        "AWS could not list the hosts, because "
    )


@pytest.mark.parametrize(
    ("error", "advice"),
    [
        ("admin@192.0.2.1: Permission denied (publickey).", f"add the private key of {KEY} to ssh-agent"),
        ("Received disconnect from 192.0.2.1 port 22:2: Too many authentication failures", "ssh-agent"),
        ("ssh: connect to host 192.0.2.1 port 22: Connection timed out", "only 203.0.113.7/32: set warren_load_ssh_"),
        ("ssh: connect to host 192.0.2.1 port 22: Operation timed out", "set warren_load_ssh_from"),
        ("ssh: connect to host 192.0.2.1 port 22: Connection refused", "raise warren_load_answer_deadline"),
        ("Host key\nverification failed.", "ended with 'Host key verification failed.'"),
    ],
)
def test_a_failed_login_names_its_cause_and_the_billed_hosts(error: str, advice: str) -> None:
    login = {"host": "manager-1", "user": "admin", "ssh_from": ["203.0.113.7/32"], "running": 1, "pending": 101}
    login["error"] = f"timed out waiting for ping module test: {error}"
    sentence = failures.login_failure(facts(), login)
    assert sentence.startswith("Cannot log in to manager-1 as admin, because ")
    assert advice in sentence
    assert "manager-1 costs money until you run hosts-down; 101 more hosts will be created" in sentence
    several = failures.login_failure(facts(), login | {"running": 3, "pending": 0})
    assert several.endswith("manager-1 and 2 other hosts cost money until you run hosts-down.")


def test_rows_come_from_what_the_modules_return() -> None:
    aws = {
        "instance_id": "i-1",
        "instance_type": "t3.small",
        "state": {"code": 16, "name": "running"},
        "public_ip_address": None,
        "placement": {"availability_zone": "eu-central-1a"},
        "tags": {"warren-load-run": "a", "warren-load-role": "worker"},
    }
    (host,) = cloud_listing.host_rows("aws", [aws])
    assert (host["run"], host["role"], host["name"], host["address"], host["place"]) == (
        "a",
        "worker",
        "i-1",
        "",
        "eu-central-1a",
    )
    server = {"id": 5, "name": "a-worker-1", "status": "off", "labels": {"warren-load-host": "worker-1"}}
    (host,) = cloud_listing.host_rows("hetzner", [server])
    assert (host["id"], host["name"], host["state"], host["run"]) == ("5", "worker-1", "off", "")


def test_prices_of_hetzner_are_those_of_the_place_with_an_address() -> None:
    here = {"location": "fsn1", "price_hourly": {"net": "1", "gross": "1.19"}}
    address = {"location": "fsn1", "price_hourly": {"net": "0.1", "gross": "0.12"}}
    pricing = {
        "server_types": [{"name": "cx23", "prices": [here]}, {"name": "far", "prices": [here | {"location": "ash"}]}],
        "primary_ips": [{"type": "ipv6", "prices": []}, {"type": "ipv4", "prices": [address]}],
    }
    assert hetzner.prices(pricing, "fsn1") == {"cx23": pytest.approx(1.31)}
    assert hetzner.prices({}, "fsn1") == {}


@pytest.mark.slow
@given(st.text())
def test_a_label_is_taken_by_every_cloud(text: str) -> None:
    made = cloud_hosts.to_tag_value(text)
    assert 1 <= len(made) <= 60
    assert made.isascii()
    assert made[0].isalnum()


@pytest.mark.parametrize("version", ["6.4.0", "6.12.0", "10.0.0-dev0", ""])
def test_a_recent_or_unversioned_collection_is_accepted(version: str) -> None:
    assert facts("hetzner", version=version)["errors"] == []


def test_requirements_yml_has_the_versions_that_are_checked() -> None:
    required = yaml.safe_load((ROOT / "requirements.yml").read_text(encoding="utf-8"))["collections"]
    for cloud in cloud_hosts.CLOUDS.values():
        assert {"name": cloud.collection, "version": f">={cloud.minimum_version}"} in required


def test_listing_and_removing_need_credentials_but_no_ssh_key() -> None:
    found = facts("hetzner", environment={}, warren_load_ssh_from="home")
    assert len(found["errors"]) == 3
    assert [error.partition(":")[0] for error in found["access_errors"]] == ["There are no credentials for Hetzner"]


def test_the_removal_report_lists_errors_and_what_is_billed() -> None:
    results = [{"results": [{"failed": True, "msg": "no\nway"}, {"changed": True}]}, {"skipped": True}]
    there = [row("worker", "i-7"), row("worker", run="other")]
    report = failures.removal_report(facts(), there, {"results": results, "volumes": [{"id": "vol-1", "size": 20}]})
    assert not report["complete"]
    assert report["text"].splitlines()[1:] == [
        "  no way",
        "Still costing money:",
        "  host i-7 (c6i.large, running)",
        "  volume vol-1 (20 GB, not attached)",
        "Hosts of other clusters still cost money: other (1). hosts-list shows them.",
    ]
    assert failures.removal_report(facts(), there[1:], {"results": []})["complete"]


@pytest.mark.parametrize(("there", "volumes"), [(None, []), ([], None)])
def test_a_failed_listing_is_not_reported_as_nothing_left(there: Any, volumes: Any) -> None:
    report = failures.removal_report(facts(), there, {"results": [], "volumes": volumes})
    assert not report["complete"]
    assert "Cannot list all resources that still cost money" in report["text"]
    assert "Nothing" not in report["text"]


@pytest.mark.parametrize(
    ("known", "complete", "line"),
    [
        ({"elsewhere": [row("worker", region="us-east-1")]}, False, "cluster-1 of me.laptop has 1 host in us-east-1"),
        ({"elsewhere": [row("worker", region="us-east-1", owner="you")]}, True, "cluster-1 of you has 1 host"),
        ({"unsearched": {"us-east-1": "Denied"}}, True, "Could not search for hosts in us-east-1 (Denied)."),
        ({"everywhere": False}, True, ""),
    ],
)
def test_the_removal_report_claims_nothing_about_other_regions(known: Any, complete: bool, line: str) -> None:
    report = failures.removal_report(facts() | known, [], {"results": []})
    assert report["complete"] == complete
    assert report["text"].startswith("Nothing of cluster-1 in eu-central-1 costs money any more.")
    assert line in report["text"]


def test_a_module_of_a_missing_package_is_not_importable():
    assert cloud_hosts.is_importable("json.decoder")
    assert not cloud_hosts.is_importable("no_such_package.module")


@pytest.mark.parametrize(
    ("manifest", "version"), [('{"collection_info": {"version": "1.2.3"}}', "1.2.3"), (None, ""), ("{", ""), ("{}", "")]
)
def test_only_a_valid_manifest_gives_a_collection_a_version(tmp_path, monkeypatch, manifest, version):
    monkeypatch.setitem(sys.modules, "ansible_collections.some.cloud", SimpleNamespace(__path__=[str(tmp_path)]))
    if manifest:
        (tmp_path / "MANIFEST.json").write_text(manifest)
    assert cloud_hosts.collection_version("some.cloud") == version


def test_the_inventory_may_be_the_file_itself():
    file = "/inventories/mine.aws_ec2.yml"
    contents = {file: {"regions": ["us-west-2"], "filters": {"tag:warren-load-run": "mine"}}}
    inputs = cloud_hosts.ExternalInputs(["/other.yml", file], {}, "me", NOW, contents.__getitem__, lambda path: False)
    derived = cloud_hosts.derive(Public({"warren_load_provider": "aws"}), inputs)
    assert (derived["name"], derived["place"]) == ("mine", "us-west-2")


def test_an_unreadable_key_is_refused(monkeypatch):
    def deny(path, **_options):
        raise PermissionError(errno.EACCES, "Permission denied", path)

    monkeypatch.setattr(cloud_hosts, "open", deny, raising=False)  # no file mode would stop root
    (error,) = facts()["errors"]
    assert error.startswith(f"warren_load_ssh_public_key is {KEY!r}, which cannot be read: ")


def test_a_wrong_services_file_is_refused_before_hosts_are_made(tmp_path):
    (tmp_path / "services.yml").write_text("- {replicaz: 3}")
    (error,) = facts(services_file=str(tmp_path / "services.yml"))["errors"]
    assert "services.yml" in error
    assert "replicaz" in error


def test_the_table_says_that_hosts_in_other_regions_are_not_removed():
    hosts = [row("manager"), *(row("worker", region=region) for region in ("us-west-2", "us-east-1", "us-west-2"))]
    assert cloud_listing.table(hosts, NOW, "all regions").splitlines()[-1] == (
        "4 hosts (all regions). hosts-down removes the hosts in us-east-1, us-west-2 only if aws_ec2.yml names their "
        "region."
    )


def test_a_shortage_at_hetzner_suggests_another_location():
    hetzner_cloud = cloud_hosts.CLOUDS["hetzner"]
    sentence = failures.explain_api_error(hetzner_cloud, facts("hetzner"), "sold out (resource_unavailable, x)", [])
    assert "choose other warren_load_machine_types or (after hosts-down) other locations in hcloud.yml" in sentence
