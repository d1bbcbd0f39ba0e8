# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The controller compiles each file once, even where Python may keep no bytecode."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.ansible_glue import bytecode

COLLECTION = Path(__file__).resolve().parents[5]


def test_a_file_is_compiled_once_until_it_changes(tmp_path, monkeypatch):
    compiles = []
    monkeypatch.setattr(
        bytecode, "compile", lambda *args, **words: compiles.append(args[0]) or compile(*args, **words), raising=False
    )
    codes = [bytecode.compiled("a.py", source, str(tmp_path)) for source in (b"x = 1", b"x = 1", b"y = 1")]
    assert [code.co_names for code in codes] == [("x",), ("x",), ("y",)]
    assert compiles == [b"x = 1", b"y = 1"]


def test_a_process_that_outlives_the_playbook_does_not_recreate_its_folder(tmp_path):
    assert bytecode.compiled("a.py", b"x = 1", str(tmp_path / "gone")).co_names == ("x",)
    assert list(tmp_path.iterdir()) == []


def test_a_cache_of_another_user_is_not_used(tmp_path, monkeypatch):
    monkeypatch.setattr(os, "geteuid", lambda: tmp_path.stat().st_uid + 1)
    assert bytecode.compiled("any.py", b"ran = True", str(tmp_path)).co_names == ("ran",)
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
