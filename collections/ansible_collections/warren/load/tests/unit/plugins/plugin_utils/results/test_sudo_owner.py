# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Results that root writes under sudo belong to the caller, and nothing else changes its owner."""

from __future__ import annotations

import os
import sys
from types import SimpleNamespace

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.results import run_folders, sudo_owner, sudo_traces

USER = 4242
needs_root = pytest.mark.skipif(os.geteuid() != 0, reason="needs root")


@pytest.fixture
def home(tmp_path, monkeypatch):
    (tmp_path / "home").mkdir()
    os.chown(tmp_path / "home", USER, USER)
    monkeypatch.setenv("SUDO_UID", str(USER))
    monkeypatch.setenv("SUDO_GID", str(USER))
    return tmp_path / "home"


@needs_root
def test_the_caller_owns_the_results(home):
    folder = home / "results/run-1"
    run_folders.prepare(folder / "samples")
    run_folders.write(folder / "results.json", b"{}")
    run_folders.point_latest(folder)
    assert {(path.lstat().st_uid, path.lstat().st_gid) for path in home.rglob("*")} == {(USER, USER)}


@needs_root
def test_links_and_folders_of_root_stay_as_they_are(home, tmp_path):
    outside = [tmp_path / "linked", tmp_path / "hard-linked", tmp_path / "results"]
    for path in outside[:2]:
        path.touch()
    (home / "results").mkdir()
    (home / "results/link").symlink_to(outside[0])
    (home / "results/hard").hardlink_to(outside[1])
    sudo_owner.hand_over(home / "results")
    run_folders.prepare(outside[2])
    assert [path.stat().st_uid for path in (home / "results", *outside)] == [USER, 0, 0, 0]


def test_a_folder_of_another_user_is_not_called_full(tmp_path, monkeypatch):
    def refuse(*_arguments):
        raise PermissionError(13, "Permission denied")

    monkeypatch.setattr(run_folders, "write_whole", refuse)
    with pytest.raises(run_folders.ResultsError, match="chown -R"):
        run_folders.write(tmp_path / "report.txt", b"")


@pytest.mark.parametrize("caller", [None, (USER, USER)], ids=["without sudo", "a file of another user"])
def test_only_root_s_files_are_given_away_and_only_under_sudo(caller, tmp_path, monkeypatch):
    (tmp_path / "file").touch()
    if caller and not os.geteuid():
        os.chown(tmp_path / "file", USER + 1, USER + 1)
    owner = (tmp_path / "file").stat().st_uid
    monkeypatch.setattr(sudo_owner, "caller", lambda: caller)
    parent = os.open(tmp_path, os.O_RDONLY)
    sudo_owner.give(parent, "file", contents=True)
    os.close(parent)
    assert (tmp_path / "file").stat().st_uid == owner


@pytest.fixture
def sudo(tmp_path, monkeypatch):
    """A process under `sudo -E`, which records what it would hand over."""
    seen = SimpleNamespace(home=tmp_path / "home", paths=[], trees=[], at_exit=[], environ={})
    for name in ("home/results/20261231-075801-8499", "home/results/mine", "root"):
        (tmp_path / name).mkdir(parents=True)
    if not os.geteuid():
        os.chown(seen.home, USER, USER)
    homes = {"~": str(seen.home), "~root": str(tmp_path / "root")}
    paths = SimpleNamespace(expanduser=homes.get, realpath=os.path.realpath)
    monkeypatch.setattr(
        sudo_traces, "os", SimpleNamespace(environ=seen.environ, path=paths, access=os.access, W_OK=os.W_OK)
    )
    monkeypatch.setattr(sudo_traces, "atexit", SimpleNamespace(register=seen.at_exit.append))
    monkeypatch.setattr(sudo_traces, "results_home", lambda: seen.home / "results")
    monkeypatch.setattr(sudo_traces, "hand_over_bytecode", seen.trees.append)
    monkeypatch.setattr(sudo_owner, "hand_over", lambda path, **_options: seen.paths.append(path))
    monkeypatch.setattr(sudo_owner, "caller", lambda: (USER, USER))
    monkeypatch.setattr(sys, "dont_write_bytecode", False)
    seen.homes = homes
    return seen


def test_under_sudo_traces_are_handed_over_now_and_at_exit(sudo, tmp_path):
    sudo_traces.prevent()
    assert sys.dont_write_bytecode
    assert sudo.environ == {
        "PYTHONDONTWRITEBYTECODE": "1",
        "ANSIBLE_LOCAL_TEMP": f"{tmp_path}/root/.ansible/tmp",
        "ANSIBLE_SSH_CONTROL_PATH_DIR": f"{tmp_path}/root/.ansible/cp",
    }
    assert os.path.realpath(sudo_traces.COLLECTION) in sudo.trees
    assert {sudo.home / ".ansible", sudo.home / "results/20261231-075801-8499"} <= set(sudo.paths)
    assert sudo.home / "results/mine" not in sudo.paths
    assert sudo.at_exit == [sudo_traces._hand_over_traces]


def test_a_home_of_root_is_left_alone(sudo):
    sudo.homes["~"] = "/"
    sudo_traces.prevent()
    assert [path.name for path in sudo.paths] == ["20261231-075801-8499"]
    assert list(sudo.environ) == ["PYTHONDONTWRITEBYTECODE"]


def test_without_sudo_bytecode_is_written_as_usual(sudo, monkeypatch):
    monkeypatch.setattr(sudo_owner, "caller", lambda: None)
    sudo_traces.prevent()
    assert (sys.dont_write_bytecode, sudo.environ, sudo.paths, sudo.at_exit) == (False, {}, [], [])
