# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""If Ansible removes or changes a private API, we fall back or fail with one sentence."""

from __future__ import annotations

import importlib.util
import os
import sys
from types import SimpleNamespace
from unittest.mock import Mock

import pytest
from ansible.errors import AnsibleError
from ansible.inventory.manager import IGNORED
from ansible.plugins.action import ActionBase

from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import ansible_compat as compat

SENTENCE = r"^warren\.load cannot .+ with ansible-core \S+ \(.+\): install ansible-core \S+ or a newer warren\.load\.$"
PRIVATE = (
    "_internal",
    "executor",
    "inventory",
    "parsing",
    "playbook",
    "vars",
    "utils.vars",
    "module_utils.generator.polling.json",
)
MODULE = {"module_name": "host_info", "module_args": {}, "task_vars": {}}


def test_the_file_can_be_imported_without_any_private_module(monkeypatch):
    with monkeypatch.context() as patch:
        prefixes = tuple(f"ansible.{package}" for package in PRIVATE)
        for name in [name for name in sys.modules if name.startswith(prefixes)]:
            patch.setitem(sys.modules, name, None)
        spec = importlib.util.spec_from_file_location(compat.__name__, compat.__file__)
        spec.loader.exec_module(importlib.util.module_from_spec(spec))


@pytest.mark.parametrize(
    ("module", "name", "call"),
    [
        ("utils.vars", "load_extra_vars", lambda: compat.load_extra_vars(Mock())),
        ("parsing.splitter", "split_args", lambda: compat.split_args("a=b")),
        ("parsing.splitter", "parse_kv", lambda: compat.parse_kv("a=b")),
        ("parsing.vault", "EncryptedString", lambda: compat.is_vaulted("text")),
        ("parsing.vault", "EncryptedString", lambda: compat.decrypted("text")),
        ("playbook.play", "Play", lambda: compat.modules_in("own.yml", Mock(), Mock())),
    ],
)
def test_a_moved_or_changed_import_is_one_sentence(monkeypatch, module, name, call):
    for replacement in (None, SimpleNamespace(), SimpleNamespace(**{name: lambda: None})):
        monkeypatch.setitem(sys.modules, f"ansible.{module}", replacement)
        with pytest.raises(AnsibleError, match=SENTENCE):
            call()


def without(path):
    """An object that has every attribute but one."""
    manager = Mock(extra_vars={}, _nonpersistent_fact_cache={}, _vars_cache={})
    owner = whole = Mock(raw_get=lambda host: {}, _variable_manager=manager)
    *parents, name = path.split(".")
    for parent in parents:
        owner = getattr(owner, parent)
    delattr(owner, name)
    return whole


@pytest.mark.parametrize(
    ("path", "function", "arguments"),
    [
        ("raw_get", "raw_host_vars", ["node"]),
        ("_loader", "raw_host_vars", ["node"]),
        ("_variable_manager", "inventory_variables", ["node"]),
        ("_variable_manager._nonpersistent_fact_cache", "inventory_variables", ["node"]),
        ("_variable_manager._vars_cache", "inventory_variables", ["node"]),
        ("_inventory", "parsed_inventories", []),
        ("_inventory._inventory.processed_sources", "parsed_inventories", []),
        ("get_variable_manager", "play_variables", []),
        ("get_loader", "play_templar", [{}]),
        ("_play_context", "action_arguments", [None]),
        ("_connection._shell", "check_action_api", []),
    ],
)
def test_a_missing_attribute_is_one_sentence(path, function, arguments):
    with pytest.raises(AnsibleError, match=SENTENCE):
        getattr(compat, function)(without(path), *arguments)


def test_a_secret_is_not_copied_if_it_could_be_logged():
    with pytest.raises(AnsibleError, match=SENTENCE), compat.unlogged_output(without("_connection._play_context")):
        pass


def test_a_missing_method_of_action_plugins_is_found_beforehand(monkeypatch):
    compat.check_action_api(Mock())
    for name in compat.ACTION_METHODS:
        monkeypatch.setattr(compat, "ActionBase", without(name))
        with pytest.raises(AnsibleError, match=SENTENCE):
            compat.check_action_api(Mock())


def test_commands_and_nested_actions_need_no_play_context(monkeypatch):
    action = without("_play_context")
    action._connection._shell.executable = None
    with compat.shell_executable(action) as executable:
        assert executable == "/bin/sh"
    monkeypatch.setattr(compat, "ActionBase", lambda task, connection, loader, templar: None)
    assert "play_context" not in compat.action_arguments(action, Mock())


def test_other_missing_attributes_have_fallbacks(monkeypatch):
    monkeypatch.setattr(compat, "context", SimpleNamespace(CLIARGS={"args": ["soak.yml"]}))
    assert compat.playbook_path(object()) == "soak.yml"
    assert compat.task_id(SimpleNamespace(get_path=lambda: "own.yml:3")) == "own.yml:3"
    assert compat.is_pipelining_enabled(without("_is_pipelining_enabled"))
    for action in (without("_parse_returned_data"), Mock(_parse_returned_data=lambda *_: object())):
        assert compat.module_result(action, "", {"said": 1, "_ansible_x": 2}) == {"said": 1}


def test_warnings_are_shown_without_the_callbacks_method(monkeypatch):
    shown = []
    monkeypatch.setattr(compat, "Display", lambda: SimpleNamespace(warning=shown.append))
    compat.show_warnings(object(), Mock(warnings=[Mock(event=Mock(msg="Careful."))], deprecations=[]))
    assert shown == ["Careful."]


def test_without_origins_a_wrong_task_file_is_named_without_a_line(monkeypatch):
    play = Mock(load=Mock(side_effect=AnsibleError("wrong")))
    monkeypatch.setitem(sys.modules, "ansible.playbook.play", SimpleNamespace(Play=play))
    monkeypatch.setitem(sys.modules, "ansible._internal._datatag._tags", None)
    with pytest.raises(ValueError, match=r"^own\.yml: wrong\.$"):
        compat.modules_in("own.yml", Mock(), Mock())


def test_we_ignore_the_inventory_files_that_ansible_ignores(tmp_path):
    names = [".hidden", "a.ini", "a.md", "a.yml", "a~", "group_vars", "host_vars", "my_host_vars", "vars_plugins"]
    for name in names:
        (tmp_path / name).touch()
    assert compat.inventory_entries(str(tmp_path)) == [name for name in names if not IGNORED.search(os.fsencode(name))]


class Packing(ActionBase):
    def _configure_module(self, *args, **words):
        return ["packed", args, words]

    def run(self, tmp=None, task_vars=None):
        return {}


class Action(compat.ScriptedModules, Packing):
    def module_script(self, module, arguments, variables):
        return "pass"


@pytest.fixture
def configure(monkeypatch):
    path = f"{compat.COLLECTION}/plugins/modules/host_info.py"
    monkeypatch.setattr(compat, "module_loader", SimpleNamespace(find_plugin=lambda *_, **__: path))
    method = Action(Mock(delegate_to=None, async_val=0), Mock(), Mock(), Mock(), Mock())._configure_module
    assert method(**MODULE)[1] == path
    return method


def test_new_arguments_are_forwarded(configure):
    assert configure(**MODULE, new=1) == ["packed", (), MODULE | {"new": 1}]
    assert configure(*MODULE.values(), 1) == ["packed", (*MODULE.values(), 1), {}]


@pytest.mark.parametrize("module", ["ansible.module_utils.common.json", "ansible.executor.module_common"])
def test_a_module_is_packed_without(module, configure, monkeypatch):
    monkeypatch.setitem(sys.modules, module, SimpleNamespace())
    assert configure(**MODULE)[0] == "packed"


@pytest.mark.parametrize("loader", ["ansible.no_such_loader", "json", "runpy"], ids=["gone", "emptied", "changed"])
def test_a_module_is_packed_if_ansibles_loader_is(loader, configure, monkeypatch):
    monkeypatch.setattr(compat, "LOADER", loader)
    assert configure(**MODULE)[0] == "packed"


def test_a_module_is_packed_for_those_who_keep_remote_files(configure, monkeypatch):
    monkeypatch.setattr(compat.constants, "DEFAULT_KEEP_REMOTE_FILES", True)
    assert configure(**MODULE)[0] == "packed"


def test_an_asynchronous_module_is_packed_because_nobody_would_see_that_its_tree_is_missing(configure):
    configure.__self__._task.async_val = 60
    assert configure(**MODULE)[0] == "packed"


def test_a_module_is_packed_for_a_limit_on_open_files(configure):
    assert configure(**MODULE | {"task_vars": {"ansible_python_module_rlimit_nofile": 1024}})[0] == "packed"


def test_a_module_is_packed_if_ansible_expects_another_type(configure, monkeypatch):
    def changed() -> bytes:
        return b""

    monkeypatch.setattr(compat, "ActionBase", SimpleNamespace(_configure_module=changed))
    assert configure(**MODULE)[0] == "packed"


def test_only_an_untested_release_gets_a_warning(monkeypatch):
    assert not compat.version_warnings(), "Review ansible_compat.py for this release, and raise NEWEST_TESTED."
    monkeypatch.setattr(compat, "NEWEST_TESTED", (2, 22))
    for version, count in {"2.22.0": 0, "2.22.9": 0, "2.23.0.dev0": 1, "2.100.0": 1, "3.0.0b1": 1}.items():
        monkeypatch.setattr(compat, "ansible_version", version)
        assert len(compat.version_warnings()) == count
