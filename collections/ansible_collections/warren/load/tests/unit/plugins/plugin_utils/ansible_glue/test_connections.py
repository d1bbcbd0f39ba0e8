# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A host's connection, wherever Ansible takes its options from."""

from __future__ import annotations

import pytest
from ansible import constants, context
from ansible.utils.context_objects import CLIArgs

from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import connections
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster.inventory import Surroundings, machine_of


@pytest.fixture(autouse=True)
def typed(monkeypatch):
    def set_options(**options):
        monkeypatch.setattr(context, "CLIARGS", CLIArgs(options))

    set_options()
    return set_options


@pytest.mark.parametrize("name", ["local", "ansible.builtin.local", "ansible.legacy.local"])
def test_a_plugin_has_one_name(name, typed, monkeypatch):
    assert connections.of({"ansible_connection": name}).plugin == "local"
    with monkeypatch.context() as patch:
        patch.setattr(constants, "DEFAULT_TRANSPORT", name)
        assert connections.of({}).plugin == "local"
    typed(connection=name)
    assert (connections.of({}).plugin, connections.of({"ansible_connection": "ssh"}).plugin) == ("local", "ssh")


def test_a_variable_beats_the_command_line_which_beats_the_configuration(typed, monkeypatch):
    monkeypatch.setattr(constants, "DEFAULT_REMOTE_USER", "configured")
    assert connections.of({}).user == "configured"
    typed(remote_user="typed")
    assert connections.of({}).user == "typed"
    assert connections.of({"ansible_user": "plain"}).user == "plain"
    assert connections.of({"ansible_user": "plain", "ansible_ssh_user": "of-ssh"}).user == "of-ssh"


def test_become_is_not_only_a_variable(typed, monkeypatch):
    assert (connections.become_user({}), connections.become_user({"ansible_become": "yes"})) == ("", "root")
    typed(become=True, become_user="ops")
    assert (connections.become_user({}), connections.become_user({"ansible_become": "no"})) == ("ops", "")
    typed()
    monkeypatch.setattr(constants, "DEFAULT_BECOME", True)
    assert connections.become_user({}) == "root"


def test_two_names_with_ssh_s_own_variables_are_one_machine(monkeypatch):
    monkeypatch.setattr(constants, "DEFAULT_REMOTE_PORT", 2222)
    hosts = {"a": {"ansible_ssh_host": "192.0.2.1"}, "b": {"ansible_host": "192.0.2.1", "ansible_ssh_port": 2222}}
    around = Surroundings("localhost", True, {"all": list(hosts)}, hosts, {}, "")
    assert [machine_of(around, name) for name in hosts] == ["192.0.2.1:2222"] * 2
