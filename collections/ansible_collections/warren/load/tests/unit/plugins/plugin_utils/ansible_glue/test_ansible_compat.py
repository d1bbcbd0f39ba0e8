# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Only ansible_compat.py and ansible_state.py use Ansible's private API, and nothing patches Ansible."""

from __future__ import annotations

import ast
import functools
import json
import os
import re
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace

import ansible
import pytest
from ansible.inventory.manager import InventoryManager
from ansible.parsing.dataloader import DataLoader
from ansible.vars.manager import VariableManager

from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import ansible_compat

COLLECTION = Path(__file__).resolve().parents[5]
# What Ansible's developer guide and its own plugins offer to plugins.
PUBLIC = re.compile(
    r"ansible\.(constants|context|errors|module_utils|plugins|release|template|utils\.(color|display))(\.|$)"
)
PROTECTED = {
    *("_task", "_templar", "_loader", "_connection", "_shell", "_display", "_connect"),
    *ansible_compat.ACTION_METHODS,
    *("_read_config_data", "_set_composite_vars"),
    *("_add_host_to_composed_groups", "_add_host_to_keyed_groups", "_dump_results"),
    *("_cache", "_compose", "_connected"),
}
PYTHON = {"_replace", "_asdict", "_fields", "_exit"}


@functools.cache
def private_names_of_ansible():
    text = "".join(file.read_text(encoding="utf-8") for file in Path(ansible.__file__).parent.rglob("*.py"))
    return set(re.findall(r"(?:def |\.)(_[A-Za-z]\w*)", text)) - PROTECTED - PYTHON


@functools.cache
def private_methods_of_base_classes():
    files = Path(ansible.__file__).parent.glob("plugins/*/__init__.py")
    text = "".join(file.read_text(encoding="utf-8") for file in files)
    return set(re.findall(r"    def (_[a-z]\w*)", text)) - PROTECTED | {"_play_context"}


def violations(source):
    nodes = list(ast.walk(ast.parse(source)))
    imports = {
        alias.asname or alias.name: f"{node.module}.{alias.name}" if isinstance(node, ast.ImportFrom) else alias.name
        for node in nodes
        if isinstance(node, ast.Import | ast.ImportFrom)
        for alias in node.names
    }
    imports = {name: path for name, path in imports.items() if path.startswith("ansible.")}
    found = [path for path in imports.values() if re.search(r"\._[a-z]", path) or not PUBLIC.match(path)]
    attributes = [node for node in nodes if isinstance(node, ast.Attribute)]
    defined = {node.name for node in nodes if isinstance(node, ast.FunctionDef)}
    on_self = {node.attr for node in attributes if ast.unparse(node.value) == "self"}
    used = {node.attr for node in attributes if ast.unparse(node.value) != "self"}
    for node in nodes:
        if isinstance(node, ast.Call) and ast.unparse(node.func) in ("getattr", "setattr", "hasattr"):
            used.add(getattr(node.args[1], "value", ""))
    found += (used - defined - on_self) & private_names_of_ansible()
    if imports:
        found += (defined | on_self) & private_methods_of_base_classes()
    for node in attributes:
        owner = ast.unparse(node.value)
        if isinstance(node.ctx, ast.Store) and (owner.partition(".")[0] in imports or owner.endswith("._display")):
            found.append(ast.unparse(node))
    return sorted(found)


@pytest.mark.slow
def test_no_other_file_uses_private_names():
    files = [*COLLECTION.glob("plugins/**/*.py"), *COLLECTION.parents[3].glob("plugins/**/*.py")]
    found = {str(file): violations(file.read_text(encoding="utf-8")) for file in files}
    for name in ("ansible_compat.py", "ansible_state.py"):
        assert found.pop(str(COLLECTION / "plugins/plugin_utils/ansible_glue" / name))
    assert {file: names for file, names in found.items() if names} == {}


@pytest.mark.parametrize(
    "source",
    [
        "from ansible._internal import _task",
        "from ansible.module_utils import _internal",
        "import ansible.executor.module_common",
        "from ansible.utils.vars import load_extra_vars",
        "task._uuid",
        "action._connection._play_context",
        "from ansible.plugins.action import ActionBase\nself._parse_returned_data()",
        "getattr(playbook, '_file_name')",
        "self._display.display = print",
        "from ansible.plugins.action import ActionBase\nActionBase.run = print",
        "from ansible.plugins.action import ActionBase\nclass A(ActionBase):\n def _configure_module(self): pass",
    ],
)
def test_private_use_is_found(source):
    assert violations(source)


ACTION = """
from ansible.plugins.action import ActionBase
from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import ansible_compat as compat

class ActionModule(ActionBase):
    _supports_async = True

    def run(self, tmp=None, task_vars=None):
        raw, template = compat.raw_host_vars(task_vars["hostvars"], "node")
        refusals = []
        for file in ("wrong.yml", "action.yml"):
            try:
                compat.modules_in(file, self._task, self._loader)
            except ValueError as error:
                refusals.append(str(error))
        seen = {
            "job": self._execute_module("ansible.builtin.ping", {}, task_vars=task_vars, wrap_async=True),
            "result": compat.module_result(self, '{"said": 1}', {"said": "fallback"})["said"],
            "extra": sorted(compat.load_extra_vars(self._loader)),
            "raw": [raw["sum"].startswith("{"), template(raw["sum"])],
            "pipelines": compat.is_pipelining_enabled(self),
            "host": compat.variables_of_host(self._task.get_play(), "node")["inventory_hostname"],
            "parsed": [path.rpartition("/")[2] for path in compat.parsed_inventories(task_vars["hostvars"])],
            "id": compat.task_id(self._task) == compat.task_id(self._task.copy()),
            "modules": compat.modules_in("right.yml", self._task, self._loader),
            "refusals": refusals,
        }
        return {"ansible_facts": {"seen": seen}}
"""
PLAY = """
- hosts: node
  gather_facts: false
  tasks:
    - {probe: {}, async: 60, poll: 0}
    - {async_status: {jid: "{{ seen.job.ansible_job_id }}"}, register: job, until: job.finished, retries: 60, delay: 1}
    - warren.load._companion: {name: twin}
    - copy:
        content: "{{ seen | combine({'job': job.ping, 'twin': hostvars.twin.ansible_remote_tmp}) | to_json }}"
        dest: "{{ to }}"
"""


@pytest.mark.slow
def test_the_private_api_works_on_this_ansible_core(tmp_path):
    python = tmp_path / "my python"
    python.write_text(f'#!/bin/sh\nexec "{sys.executable}" "$@"\n')
    python.chmod(0o755)
    node = {
        "ansible_connection": "local",
        "ansible_python_interpreter": str(python),
        "ansible_remote_tmp": str(tmp_path / "remote"),
        "ansible_async_dir": str(tmp_path / "jobs"),
        "sum": "{{ 1 + 2 }}",
    }
    files = {
        "action_plugins/probe.py": ACTION,
        "play.yml": PLAY,
        "hosts.yml": json.dumps({"all": {"hosts": {"node": node}}}),
        "right.yml": "- ansible.builtin.ping:\n",
        "wrong.yml": "- ansible.builtin.ping:\n- no_such_module:\n",
        "action.yml": "---\n- action: no_such_module\n",
    }
    (tmp_path / "action_plugins").mkdir()
    for name, text in files.items():
        (tmp_path / name).write_text(text)
    done = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-ihosts.yml", "play.yml", f"-eto={tmp_path}/seen.json"],
        cwd=tmp_path,
        env=os.environ | {"ANSIBLE_COLLECTIONS_PATH": str(COLLECTION.parents[2]), "ANSIBLE_KEEP_REMOTE_FILES": "1"},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    seen = json.loads((tmp_path / "seen.json").read_text())
    as_keyword, as_action = seen.pop("refusals")
    assert "wrong.yml, line 2: " in as_keyword
    assert as_action.endswith("action.yml, line 2: there is no module no_such_module.")
    assert seen == {
        "job": "pong",
        "result": 1,
        "extra": ["to"],
        "raw": [True, 3],
        "pipelines": False,
        "host": "node",
        "parsed": ["hosts.yml"],
        "id": True,
        "modules": ["ansible.builtin.ping"],
        "twin": node["ansible_remote_tmp"],
    }


def test_output_is_logged_again_after_a_failed_copy():
    options = SimpleNamespace(no_log=False)
    action = SimpleNamespace(_connection=SimpleNamespace(_play_context=options))
    with pytest.raises(OSError, match="no_log was True"), ansible_compat.unlogged_output(action):
        raise OSError(f"no_log was {options.no_log}")
    assert not options.no_log


def test_a_templated_module_is_accepted_without_a_warning(tmp_path, capfd):
    (tmp_path / "own.yml").write_text("- action: '{{ module }}'\n")
    loader = DataLoader()
    manager = VariableManager(loader, InventoryManager(loader, parse=False))
    task = SimpleNamespace(get_variable_manager=lambda: manager)
    assert ansible_compat.modules_in(str(tmp_path / "own.yml"), task, loader) == ["{{ module }}"]
    assert capfd.readouterr().err == ""
