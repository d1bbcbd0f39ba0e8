# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Results that root writes under sudo belong to the caller, and nothing else changes its owner."""

from __future__ import annotations

import os

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.results import run_folders, sudo_owner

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
    assert {(one.lstat().st_uid, one.lstat().st_gid) for one in home.rglob("*")} == {(USER, USER)}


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
