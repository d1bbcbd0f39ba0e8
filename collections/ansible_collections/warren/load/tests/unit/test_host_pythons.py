# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Code for hosts works on their oldest Pythons: 3.9 on nodes, and 3.10 on generators and hosts of hollow workers."""

from __future__ import annotations

import os
import shutil
import subprocess
from collections.abc import Iterable
from pathlib import Path

import ansible
import pytest

pytestmark = pytest.mark.slow
from ansible_collections.warren.load.plugins.plugin_utils.deploy import code_trees

COLLECTION = Path(__file__).resolve().parents[2]
IMPORT = """
import importlib, sys
sys.path[:0] = sys.argv[1:3]
for name in sys.argv[3:]:
    importlib.import_module(name)
"""
COMPILE = """
import pathlib, sys
for file in sys.argv[1:]:
    compile(pathlib.Path(file).read_bytes(), file, "exec")
"""


def find_python(version: str) -> str:
    """Return that Python from PATH, or from pyenv's versions if its shims are on PATH."""
    shims = (Path(folder) for folder in os.get_exec_path() if folder.endswith("/shims"))
    of_pyenv = (str(path) for folder in shims for path in folder.parent.glob(f"versions/{version}.*/bin/python"))
    python = next(of_pyenv, None) or shutil.which(f"python{version}")
    if not python or subprocess.call([python, "-c", ""], stderr=subprocess.DEVNULL):
        pytest.skip(f"python{version} is not on PATH")
    return python


def assert_runs(version: str, *arguments: str | Path) -> None:
    done = subprocess.run([find_python(version), "-IBS", *arguments], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")


def assert_imports(version: str, files: Iterable[Path], folder: Path) -> None:
    """Import the files with only Ansible and the standard library, as a module does before it has its libraries."""
    (folder / "ansible").symlink_to(ansible.__path__[0])
    names = [".".join(file.relative_to(COLLECTION.parents[2]).with_suffix("").parts) for file in sorted(files)]
    assert len(names) > 30
    assert_runs(version, "-c", IMPORT, folder, COLLECTION.parents[2], *names)


def test_python_39_imports_the_modules_for_nodes(tmp_path):
    files = [Path(file) for file in code_trees.paths("node").values() if file.startswith(str(COLLECTION))]
    assert_imports("3.9", files, tmp_path)


def test_python_39_loads_records_and_samples(tmp_path):
    assert_runs("3.9", COLLECTION / "tests/support/bare_node.py", tmp_path)


def test_python_310_imports_all_modules_and_their_code(tmp_path):
    assert_imports("3.10", COLLECTION.glob("plugins/module*/**/*.py"), tmp_path)


@pytest.mark.parametrize(("version", "role"), [("3.9", "containerd"), ("3.10", "*")])
def test_the_files_of_roles_compile(version, role):
    files = list(COLLECTION.glob(f"roles/{role}/files/**/*.py"))
    assert files
    assert_runs(version, "-c", COMPILE, *files)
