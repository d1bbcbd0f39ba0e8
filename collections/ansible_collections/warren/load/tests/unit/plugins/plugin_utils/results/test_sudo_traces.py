# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Under sudo, Python and Ansible leave nothing in the caller's folders that the caller cannot delete."""

from __future__ import annotations

import os
import shutil
import subprocess
import sys
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.results import sudo_traces
from ansible_collections.warren.load.tests.support.documented import COLLECTION

USER = 4242
pytestmark = pytest.mark.skipif(os.geteuid() != 0, reason="needs root")


@pytest.fixture
def home(tmp_path, monkeypatch):
    (tmp_path / "home").mkdir()
    os.chown(tmp_path / "home", USER, USER)
    monkeypatch.setenv("SUDO_UID", str(USER))
    monkeypatch.setenv("SUDO_GID", str(USER))
    return tmp_path / "home"


def cache_in(folder, name="a.cpython-311.pyc"):
    file = folder / "__pycache__" / name
    file.parent.mkdir(parents=True)
    file.touch()
    return [file.parent, file]


def owners(paths):
    return {path.lstat().st_uid for path in paths}


def test_bytecode_in_own_and_world_writable_folders_is_handed_over(home):
    paths = cache_in(home) + cache_in(home / "shared")
    (home / "shared").chmod(0o777)
    sudo_traces.hand_over_bytecode(str(home))
    assert owners(paths) == {USER}
    assert owners([home / "shared"]) == {0}


def test_links_and_other_files_of_root_stay_as_they_are(home, tmp_path):
    outside = cache_in(tmp_path / "outside")
    others = cache_in(home / "roots") + cache_in(home / "mine", "notes.txt")
    (cache_in(home / "hard")[0] / "b.cpython-311.pyc").hardlink_to(outside[1])
    for folder in (home / "mine", home / "hard", tmp_path / "outside"):
        os.chown(folder, USER, USER)
    (home / "__pycache__").symlink_to(outside[0])
    (home / "package").symlink_to(tmp_path / "outside")
    sudo_traces.hand_over_bytecode(str(home))
    assert owners(outside + others) == {0}


@pytest.mark.slow
def test_a_playbook_with_a_kept_home_leaves_nothing_to_root(home):
    installed = home / "collections/ansible_collections/warren/load"
    shutil.copytree(COLLECTION, installed, ignore=shutil.ignore_patterns("__pycache__", "tests", "docs"))
    killed = home / "results/20261231-075801-8499"
    killed.mkdir(parents=True)
    for path in home.rglob("*"):
        os.chown(path, USER, USER)
    (killed / "samples").mkdir()
    cache_in(installed / "plugins/filter")
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("ANSIBLE", "PYTHON"))}
    subprocess.run(
        [Path(sys.executable).with_name("ansible-playbook"), "warren.load.init"],
        cwd=home,
        env=environment | {"HOME": str(home), "ANSIBLE_COLLECTIONS_PATH": str(home / "collections")},
        stdin=subprocess.DEVNULL,
        capture_output=True,
        check=True,
    )
    assert (home / "ansible.cfg").exists()
    assert [path for path in home.rglob("*") if path.lstat().st_uid != USER] == []
    assert not (installed / "plugins/action/__pycache__").exists()
