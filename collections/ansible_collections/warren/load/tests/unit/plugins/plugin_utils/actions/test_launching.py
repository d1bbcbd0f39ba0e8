# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Modules start from a tree in the host's state folder. Ansible packs them only where none can be kept."""

from __future__ import annotations

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.modules import _generator
from ansible_collections.warren.load.plugins.plugin_utils.actions import routes
from ansible_collections.warren.load.plugins.plugin_utils.deploy import code_trees
from ansible_collections.warren.load.tests.unit.test_imports import PACKAGES, PLUGINS, import_graph

COLLECTION = Path(__file__).resolve().parents[5]
PLAY = """
- hosts: own
  gather_facts: false
  collections: [warren.load]
  tasks:
    - {name: short name, host_info: {name: "it's {é}", path: /}}
    - {name: internal, warren.load._call: {call: _state_folder, path: "{{ out }}/made"}, delegate_to: other}
    - {name: bad argument, _call: {call: _state_folder, nom: 1}, register: bad, failed_when: "'path' not in bad.msg"}
    - name: phase
      warren.load.settle: {managers: [], run_id: any, seconds: 1, work_dir: "{{ out }}/work", step: a/b}
      register: phase
      failed_when: "'a/b' not in phase.msg"
    - name: sampler
      warren.load.sampler:
        {dir: "{{ out }}/sampler", run_id: any, seconds: 1, processes: [{name: a, pid_file: /no/pid}]}
      when: not ansible_check_mode
    - {name: not ours, warren.load._framed: {module: ansible.builtin.ping, arguments: {}}}
"""


def packed_tasks(tmp_path, *options, pipelining=True):
    """Run the play from a copy of the collection, and return the tasks that were the first to pack their module."""
    installed = tmp_path / "my collections/ansible_collections/warren/load"
    shutil.copytree(COLLECTION, installed, ignore=shutil.ignore_patterns("tests", "docs"))
    other = tmp_path / "python"
    other.write_text(f'#!/bin/sh\nexec "{sys.executable}" "$@"\n')
    other.chmod(0o755)
    pythons = {"own": "{{ ansible_playbook_python }}", "other": str(other)}
    hosts = {name: {"ansible_python_interpreter": python} for name, python in pythons.items()}
    shared = {
        "ansible_connection": "local",
        "ansible_pipelining": pipelining,
        "warren_load_state_dir": "{{ out }}/state",
        "out": str(tmp_path),
    }
    (tmp_path / "hosts.yml").write_text(json.dumps({"all": {"hosts": hosts, "vars": shared}}))
    (tmp_path / "play.yml").write_text(PLAY, encoding="utf-8")
    (tmp_path / "runpy.py").write_text("raise SystemExit('imported from the current folder')")
    (tmp_path / "ansible.cfg").touch()  # the project's callbacks print a task's name only after its output
    settings = {"ANSIBLE_COLLECTIONS_PATH": str(installed.parents[2]), "ANSIBLE_CONFIG": str(tmp_path / "ansible.cfg")}
    done = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-vvvvv", "-ihosts.yml", "play.yml", *options],
        cwd=tmp_path,
        env=os.environ | settings,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout[-5000:]
    tasks = re.findall(r"TASK \[(.*?)\](.*?)(?=TASK \[|\Z)", done.stdout, re.DOTALL)
    return [name for name, output in tasks if "Including module_utils file" in output]


@pytest.mark.slow
@pytest.mark.parametrize("pipelining", [True, False])
def test_only_ansibles_own_modules_are_packed(tmp_path, pipelining):
    assert packed_tasks(tmp_path, pipelining=pipelining) == ["not ours"]
    assert (tmp_path / "made").is_dir()
    assert len(list(tmp_path.glob("state/.code/[0-9a-f]*"))) == 1
    assert not (tmp_path / "sampler/code").exists()


@pytest.mark.slow
def test_everything_works_where_no_tree_can_be_kept(tmp_path):
    (tmp_path / "state").mkdir()
    (tmp_path / "state").chmod(0o777)
    assert packed_tasks(tmp_path) == ["phase", "sampler", "not ours"]
    assert (tmp_path / "sampler/code").is_dir()
    assert not list((tmp_path / "state").iterdir())


@pytest.mark.slow
def test_check_mode_leaves_no_tree(tmp_path):
    assert packed_tasks(tmp_path, "--check") == ["not ours"]
    assert not (tmp_path / "state").exists()


@pytest.mark.slow
def test_a_nodes_tree_has_all_that_its_files_import_and_nothing_of_the_generators():
    graph = import_graph(PACKAGES)
    names = {name.removesuffix(".py").replace("/", ".").removesuffix(".__init__") for name in code_trees.paths("node")}
    ours = {name for name in names if name.startswith(PLUGINS)}
    assert {imported for name in ours for imported in graph[name]} <= ours
    assert not [name for name in ours if re.search(r"module_utils\.(api|generator|judge)", name)]


def test_a_nodes_tree_is_smaller_than_the_modules_that_a_worker_would_get_in_one_run():
    assert len(code_trees.encoded("node")[1]) < 700_000


def test_ansible_packs_every_call_with_the_module_for_nodes():
    calls = {file.stem for file in COLLECTION.glob("plugins/module_utils/node/calls/*_call.py")}
    assert set(re.findall(r"(\w+_call),", (COLLECTION / "plugins/modules/_node.py").read_text())) == calls


def test_every_call_of_the_generators_module_is_routed_to_it():
    assert set(routes.ON_GENERATORS) == set(_generator.CALLS)
