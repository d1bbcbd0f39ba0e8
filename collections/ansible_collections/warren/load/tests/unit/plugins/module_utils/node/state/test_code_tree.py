# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A tree of code is complete or absent, safe from other users, and stays while a process runs from it."""

from __future__ import annotations

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.state import code_tree, launcher, trusted_paths
from ansible_collections.warren.load.plugins.plugin_utils.deploy import archives

LOADER = b"import sys\ndef run_module(modlib_path):\n    print(modlib_path, flush=True)\n    sys.stdin.read()\n"


@pytest.fixture
def folder(tmp_path):
    return tmp_path / "state" / code_tree.FOLDER


@pytest.fixture
def install(tmp_path, folder):
    archive = tmp_path / "code.zip"
    archive.write_bytes(
        archives.pack({"loader.py": LOADER, launcher.CHECKS: Path(trusted_paths.__file__).read_bytes()})
    )

    def install(digest):
        code_tree.install(str(archive), str(folder), digest)
        return Path(launcher.tree_path(str(folder), digest))

    return install


def launch(folder, *digests):
    code = f"{Path(launcher.__file__).read_text()}\nlaunch({str(folder)!r}, {list(digests)!r}, 'loader', {{}})"
    return subprocess.Popen(
        [sys.executable, "-BIS", "-c", code], stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True
    )


def used_tree(folder, *digests):
    output = launch(folder, *digests).communicate()[0].strip()
    return None if output == json.dumps({launcher.NO_TREE: True}) else Path(output)


def test_a_module_runs_from_the_first_tree_that_the_host_has(folder, install):
    assert used_tree(folder, "whole", "node") is None
    assert not folder.parent.exists()
    node = install("node")
    assert used_tree(folder, "whole", "node") == node
    assert list(node.glob("__pycache__/loader.*.pyc"))
    whole = install("whole")
    assert used_tree(folder, "whole", "node") == whole


@pytest.mark.parametrize("damage", [Path.unlink, lambda file: file.write_text("")], ids=["deleted", "emptied"])
@pytest.mark.parametrize("name", ["loader.py", "__pycache__/*", launcher.MANIFEST])
def test_a_damaged_tree_is_absent_until_it_is_installed_again(folder, install, name, damage):
    damage(next(install("one").glob(name)))
    assert used_tree(folder, "one") is None
    assert install("one") == used_tree(folder, "one")


def test_an_installation_that_fails_leaves_nothing(folder, install, monkeypatch):
    def fill_the_disk(*_arguments, **_options):
        raise OSError

    monkeypatch.setattr(code_tree.py_compile, "compile", fill_the_disk)
    install("one")
    assert not [path for path in folder.iterdir() if path.is_dir()]


@pytest.mark.parametrize("levels_up", [0, 1, 2])
def test_a_tree_that_others_could_replace_is_neither_used_nor_installed(folder, install, levels_up):
    tree = install("one")
    (tree, *tree.parents)[levels_up].chmod(0o777)
    assert used_tree(folder, "one") is None
    assert install("two").exists() == (levels_up == 0)


@pytest.mark.skipif(os.geteuid() != 0, reason="another user's folder needs root to make it")
def test_no_code_of_another_users_tree_runs(folder, install, tmp_path):
    tree = install("one")
    checks = tree / launcher.CHECKS
    checks.write_text(f"open({str(tmp_path / 'ran')!r}, 'w')".ljust(checks.stat().st_size))
    os.chown(tree, 65534, 65534)
    assert used_tree(folder, "one") is None
    assert not (tmp_path / "ran").exists()


def test_old_trees_go_unless_a_process_runs_from_them(folder, install):
    busy = install("busy")
    with launch(folder, "busy") as running:
        assert running.stdout.readline() == f"{busy}\n"
        trees = [busy]
        for number in range(code_tree.KEPT + 2):
            os.utime(trees[-1], (number, number))
            trees.append(install(f"v{number}"))
        assert set(folder.glob("[a-z]*")) == {busy, *trees[-code_tree.KEPT :]}
    install("new")
    assert not busy.exists()
