# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""On the controller, in Ansible's own Python, the collection's modules run from their installed files."""

from __future__ import annotations

import json
import marshal
import os
import py_compile
import re
import shutil
import subprocess
import sys
from pathlib import Path
from types import SimpleNamespace
from unittest import mock

import pytest
from ansible.plugins.action import ActionBase
from ansible.template import Templar, trust_as_template

from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import ansible_compat, bytecode, launcher

COLLECTION = Path(__file__).resolve().parents[5]
PLAY = """
- hosts: own
  gather_facts: false
  collections: [warren.load]
  tasks:
    - {name: short name, _state_folder: {path: "{{ out }}/it's {é}"}}
    - {name: delegated here, warren.load._state_folder: {path: "{{ out }}/here"}, delegate_to: localhost}
    - {name: delegated away, warren.load._state_folder: {path: "{{ out }}/away"}, delegate_to: other}
    - {name: bad argument, warren.load._state_folder: {no_such: 1}, register: bad, failed_when: "'path' not in bad.msg"}
    - name: asynchronous phase
      warren.load.settle: {managers: [], run_id: any, seconds: 1, work_dir: "{{ out }}/work", step: a/b}
      register: phase
      failed_when: "'a/b' not in phase.msg"
    - {name: not ours, warren.load._framed: {module: ansible.builtin.ping, arguments: {}}}
"""


@pytest.mark.slow
def test_only_modules_that_run_elsewhere_are_packed(tmp_path):
    installed = tmp_path / "my collections/ansible_collections/warren/load"
    for part in ("plugins", "meta", "roles"):
        shutil.copytree(COLLECTION / part, installed / part, ignore=shutil.ignore_patterns("__pycache__"))
    other = tmp_path / "python"
    other.write_text(f'#!/bin/sh\nexec "{sys.executable}" "$@"\n')
    other.chmod(0o755)
    pythons = {"own": "{{ ansible_playbook_python }}", "other": str(other)}
    hosts = {name: {"ansible_python_interpreter": python} for name, python in pythons.items()}
    shared = {
        "ansible_async_dir": str(tmp_path / "jobs"),
        "ansible_connection": "local",
        "ansible_pipelining": True,
        "out": str(tmp_path),
    }
    (tmp_path / "hosts.yml").write_text(json.dumps({"all": {"hosts": hosts, "vars": shared}}))
    (tmp_path / "play.yml").write_text(PLAY, encoding="utf-8")
    (tmp_path / "runpy.py").write_text("raise SystemExit('imported from the current folder')")
    environment = os.environ | {"ANSIBLE_COLLECTIONS_PATH": str(installed.parents[2]), "PYTHONDONTWRITEBYTECODE": ""}
    (tmp_path / "ansible.cfg").touch()  # the project's callbacks print a task's name only after its output
    environment["ANSIBLE_CONFIG"] = str(tmp_path / "ansible.cfg")
    done = subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "-vvvvv", "-ihosts.yml", "play.yml"],
        cwd=tmp_path,
        env=environment,
        stdin=subprocess.DEVNULL,
        capture_output=True,
        text=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout + done.stderr
    assert all((tmp_path / name).is_dir() for name in ("it's {é}", "here", "away"))
    # Ansible packs a module once, so the first task that packs it is the one that lists its files.
    tasks = re.findall(r"TASK \[(.*?)\](.*?)(?=TASK \[|\Z)", done.stdout + done.stderr, re.DOTALL)
    assert [name for name, output in tasks if "Including module_utils file" in output] == ["delegated away", "not ours"]


def test_libraries_are_compiled_once_if_python_may_write_no_bytecode(tmp_path):
    (tmp_path / "library.py").write_text("def run_module(): print('ran')")
    arguments = (str(COLLECTION), str(tmp_path / "ansible"), str(tmp_path), "library", {})
    code = f"{Path(launcher.__file__).read_text(encoding='utf-8')}\nlaunch(*{arguments!r})"
    assert subprocess.check_output([sys.executable, "-B", "-c", code], text=True) == "ran\n"
    assert sorted(path.suffix for path in tmp_path.iterdir()) == [".code", ".py"]


class Action(ansible_compat.UnpackedLocalModules):
    def __init__(self, transport, become):
        self._connection = SimpleNamespace(transport=transport, become=become)
        self._task = SimpleNamespace(delegate_to=None, collections=[])
        self._templar = SimpleNamespace(template=lambda value: value)

    def run(self, tmp=None, task_vars=None):
        return self._shares_installation(task_vars)


@pytest.mark.parametrize(
    ("transport", "become", "variables", "unpacked"),
    [
        ("local", None, {}, True),
        ("ssh", None, {}, False),
        ("warren.load._netns", None, {}, True),
        ("local", "sudo", {}, False),
        ("local", None, {"ansible_python_interpreter": "auto_silent"}, False),
        ("local", None, {"ansible_python_module_rlimit_nofile": 1024}, False),
    ],
)
def test_another_host_user_or_python_gets_a_packed_module(transport, become, variables, unpacked):
    variables = {"ansible_python_interpreter": sys.executable} | variables
    assert Action(transport, become).run(task_vars=variables) == unpacked


def test_a_namespace_host_that_cannot_see_the_collection_gets_a_packed_module(monkeypatch):
    monkeypatch.setattr(ansible_compat, "COLLECTION", Path("/run/media/disk/load"))
    assert not Action("warren.load._netns", None).run(task_vars={"ansible_python_interpreter": sys.executable})


def test_a_module_is_packed_for_those_who_keep_remote_files(monkeypatch):
    monkeypatch.setattr(ansible_compat, "constants", SimpleNamespace(DEFAULT_KEEP_REMOTE_FILES=True))
    assert not Action("local", None).run(task_vars={"ansible_python_interpreter": sys.executable})


@pytest.mark.parametrize("loader", ["ansible.no_such_loader", "json", "runpy"], ids=["gone", "emptied", "changed"])
def test_a_module_is_packed_if_ansibles_loader_is(loader, monkeypatch):
    class Packing(ActionBase):
        def _configure_module(self, *arguments):
            return "packed", ""

    class Changed(Action, Packing):
        pass

    path = f"{ansible_compat.COLLECTION}/plugins/modules/_state_folder.py"
    monkeypatch.setattr(ansible_compat, "module_loader", SimpleNamespace(find_plugin=lambda *_, **__: path))
    arguments = ("_state_folder", {}, {"ansible_python_interpreter": sys.executable})
    assert Changed("local", None)._configure_module(*arguments)[0] != "packed"
    monkeypatch.setattr(ansible_compat, "LOADER", loader)
    assert Changed("local", None)._configure_module(*arguments)[0] == "packed"


def test_an_exception_in_a_module_becomes_a_failed_result():
    script = ansible_compat.launch_script("no_such_module", {"_ansible_tracebacks_for": []})
    done = subprocess.run([sys.executable], input=script, capture_output=True, check=False)
    assert (done.returncode, done.stderr) == (1, b"")
    assert json.loads(done.stdout)["failed"]


def test_a_file_is_compiled_once_until_it_changes(tmp_path, monkeypatch):
    compiles = []
    monkeypatch.setattr(
        launcher, "compile", lambda *args, **words: compiles.append(args[0]) or compile(*args, **words), raising=False
    )
    codes = [launcher.compiled("a.py", source, str(tmp_path)) for source in (b"x = 1", b"x = 1", b"y = 1")]
    assert [code.co_names for code in codes] == [("x",), ("x",), ("y",)]
    assert compiles == [b"x = 1", b"y = 1"]


def test_a_module_that_outlives_the_playbook_does_not_recreate_its_folder(tmp_path):
    assert launcher.compiled("a.py", b"x = 1", str(tmp_path / "gone")).co_names == ("x",)
    assert list(tmp_path.iterdir()) == []


def test_a_module_is_packed_if_its_python_cannot_be_templated():
    action = Action("local", None)
    variables = {"ansible_python_interpreter": trust_as_template("{{ python }}")}
    action._templar = Templar(variables={"python": sys.executable})
    assert action.run(task_vars=variables)
    action._templar = Templar(variables={})
    assert not action.run(task_vars=variables)


def test_a_cache_of_another_user_is_not_used(tmp_path, monkeypatch):
    monkeypatch.setattr(os, "geteuid", lambda: tmp_path.stat().st_uid + 1)
    assert launcher.compiled("any.py", b"ran = True", str(tmp_path)).co_names == ("ran",)
    assert not list(tmp_path.iterdir())


@pytest.mark.slow
def test_the_runs_of_a_series_compile_nothing_that_their_parent_has_compiled(tmp_path):
    installed = tmp_path / "ansible_collections/warren/load/plugins"
    shutil.copytree(COLLECTION / "plugins", installed, ignore=shutil.ignore_patterns("__pycache__"))
    (tmp_path / "cache").mkdir()
    code = (
        "import sys, ansible.cli, ansible_collections.warren.load.plugins\n"
        "sys.addaudithook(lambda event, arguments: event == 'compile' and print(arguments[1]))\n"
        "import ansible_collections.warren.load.plugins.module_utils.text.units"
    )
    environment = os.environ | {"PYTHONPATH": str(tmp_path), bytecode.CACHE_VARIABLE: str(tmp_path / "cache")}
    first, second = (
        subprocess.check_output([sys.executable, "-B", "-c", code], env=environment, cwd=tmp_path, text=True)
        for _run in range(2)
    )
    assert "units.py" in first
    assert "units.py" not in second
    assert not list(installed.rglob("__pycache__"))


def test_a_library_that_has_bytecode_is_not_cached_again(tmp_path, monkeypatch):
    (tmp_path / "cache").mkdir()
    (tmp_path / "with_bytecode.py").write_text("def run_module(calls): calls.append('ran')")
    (tmp_path / "without_bytecode.py").write_text("from with_bytecode import run_module")
    py_compile.compile(str(tmp_path / "with_bytecode.py"))
    calls = []
    with monkeypatch.context() as patch, mock.patch.dict(sys.modules):
        patch.setattr(launcher, "gc", mock.Mock())
        patch.setattr(sys, "dont_write_bytecode", True)
        for name in ("path", "path_hooks", "path_importer_cache"):
            patch.setattr(sys, name, getattr(sys, name).copy())
        ansible, cache = str(tmp_path / "ansible"), str(tmp_path / "cache")
        launcher.launch(str(COLLECTION), ansible, cache, "without_bytecode", {"calls": calls})
    assert calls == ["ran"]
    cached = [marshal.loads(path.read_bytes()).co_filename for path in (tmp_path / "cache").iterdir()]
    assert cached == [str(tmp_path / "without_bytecode.py")]
