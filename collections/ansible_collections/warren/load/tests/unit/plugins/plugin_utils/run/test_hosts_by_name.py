# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import shutil

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.system import addresses
from ansible_collections.warren.load.plugins.plugin_utils.run import ssh_aliases
from ansible_collections.warren.load.tests.support.runs import make_run


def settings_of(tmp_path, hosts, generator="localhost"):
    groups = {"managers": list(hosts), "generators": [generator], "all": [*hosts, generator]}
    facts = {"groups": groups, "hostvars": {generator: {}, **hosts}}
    return make_run(tmp_path, "load", facts, sandbox=False).settings


@pytest.mark.skipif(not shutil.which("ssh"), reason="needs ssh")
@pytest.mark.parametrize(
    ("target", "resolves", "generator", "address"),
    [
        ("192.0.2.1", False, "localhost", "192.0.2.1"),
        ("192.0.2.1", True, "localhost", "boss"),
        ("192.0.2.1", False, "remote", "boss"),
        ("localhost", False, "localhost", "boss"),
    ],
)
def test_an_ssh_alias_gives_the_address_if_nothing_else_does(
    tmp_path, monkeypatch, target, resolves, generator, address
):
    monkeypatch.setattr(addresses, "_resolve", lambda _name: frozenset(["192.0.2.9"] if resolves else []))
    (tmp_path / "config").write_text(f"Host boss\n  HostName {target}\n")
    settings = settings_of(tmp_path, {"boss": {"ansible_ssh_common_args": f"-F {tmp_path}/config"}}, generator)
    assert settings["managers"][0]["api_address"] == f"{address}:8080"


@pytest.mark.skipif(not shutil.which("ssh"), reason="needs ssh")
@pytest.mark.parametrize(
    ("config", "variables", "is_direct"),
    [
        ("HostName 192.0.2.1", {}, True),
        ("ProxyJump none", {}, True),
        ("ProxyJump bastion", {}, False),
        ("ProxyCommand nc %h %p", {}, False),
        ("HostName 127.0.0.1", {}, False),
        ("Match user ops\n ProxyJump bastion", {"ansible_user": "ops"}, False),
        ("", {"ansible_ssh_extra_args": "-J bastion"}, False),
        ("", {"ansible_ssh_executable": "false"}, False),
        ("", {"ansible_connection": "local"}, False),
    ],
)
def test_only_a_direct_login_shows_the_controllers_address(tmp_path, config, variables, is_direct):
    (tmp_path / "config").write_text(f"Host boss\n {config}\n")
    host = {"inventory_hostname": "boss", "ansible_ssh_common_args": f"-F {tmp_path}/config"}
    assert ssh_aliases.is_direct(host | variables) == is_direct


def test_our_own_vms_are_known_without_any_setting(tmp_path):
    """A play chooses its hosts before the settings of the inventory are known."""
    hosts = {"ours": {"ansible_host": "192.0.2.1", "lima_owner": "me"}, "theirs": {"ansible_host": "192.0.2.2"}}
    assert settings_of(tmp_path, hosts)["_own_vms"] == ["ours"]


def test_a_name_stays_if_the_ssh_options_cannot_be_parsed():
    variables = {"ansible_connection": "ssh", "ansible_ssh_common_args": "-o 'unclosed"}
    assert ssh_aliases.real_name("node", variables) == "node"
