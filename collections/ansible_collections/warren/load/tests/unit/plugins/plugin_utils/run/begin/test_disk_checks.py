# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import collections
import os
import shutil
from unittest.mock import Mock

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.run.begin.disk_checks import hold_space_mb
from ansible_collections.warren.load.tests.support.runs import Tasks, make_run

MEGABYTE = 1 << 20
Usage = collections.namedtuple("Usage", "total used free")


@pytest.fixture
def check(tmp_path):
    """Runs the stage `check` of a small load test, and returns the task's result."""
    return lambda scenario="load", **settings: Tasks(make_run(tmp_path, scenario, **settings))("check")


@pytest.fixture
def disk(monkeypatch):
    """Sets how many MB are left on every disk."""

    def left(megabytes):
        monkeypatch.setattr(shutil, "disk_usage", lambda _path: Usage(0, 0, megabytes * MEGABYTE))

    left(1_000_000)
    return left


def test_there_is_room(check, disk, tmp_path):
    assert not check().get("failed")
    assert not {"results", "state"} & {path.name for path in tmp_path.iterdir()}


@pytest.mark.parametrize(
    ("text", "sentence"),
    [
        (None, "is {path}, which is not a file: correct the path, or leave it out."),
        ("- id: [", "{path}, line 1: "),
        ("id: alone", "{path}, line 1: this is not a list of objectives: write '- id: ...' for each."),
    ],
)
def test_objectives_that_cannot_be_read(check, disk, tmp_path, text, sentence):
    path = tmp_path / "own.yml"
    if text is not None:
        path.write_text(text)
    result = check(objectives_file=str(path))
    assert result["failed"]
    assert result["msg"].startswith(f"warren_load_objectives_file {sentence.format(path=path)}")
    assert "\n" not in result["msg"]


def test_results_that_could_not_be_written(check, disk, tmp_path):
    (tmp_path / "file").touch()
    where = f"{tmp_path}/file/results"
    result = check(results_dir=where)
    assert result["failed"]
    assert result["msg"].startswith(f"warren_load_results_dir is {where}, but nothing can be written to")
    assert result["msg"].endswith("choose another folder, or make that one writable.")


def test_results_that_would_fill_the_disk(check, disk, tmp_path):
    """The sandbox's data lies on a disk, too."""
    disk(1)
    told = check()["msg"].splitlines()
    assert len(told) == 2
    for name, folder, sentence in zip(("results", "state"), ("results", "state"), told, strict=True):
        assert sentence.startswith(f"warren_load_{name}_dir is {tmp_path / folder}, whose disk has 1 MB left, and this")
        assert sentence.endswith("free some space, or choose a folder on another disk.")


def test_a_disk_that_takes_no_more_files(check, disk, monkeypatch, tmp_path):
    known = os.statvfs(tmp_path)
    monkeypatch.setattr(os, "statvfs", lambda _path: Mock(wraps=known, f_files=1000, f_favail=3))
    told = check()["msg"]
    assert "whose disk has inodes for only 3 more files (df -i)" in told


def test_a_load_that_is_held_for_longer_than_the_disk_lasts(check, disk):
    held = {"hold": 30 * 86400.0, "churn": 100.0, "churn_interval": 30.0}
    disk(2000)
    assert not check().get("failed")
    told, _of_state_dir = check("soak", **held)["msg"].splitlines()
    assert "a load that is held for 720:00:00 may need" in told
    assert "shorten warren_load_hold" in told


def test_room_for_a_load_that_is_held():
    assert hold_space_mb(0, 0, 5, 5) == 0
    hour = hold_space_mb(3600, 0, 3, 1)
    assert 10 < hour < 30
    # Series and profiles do not grow without end.
    assert hold_space_mb(86400, 0, 3, 1) == hold_space_mb(30 * 86400, 0, 3, 1) < 2 * hour
    assert hold_space_mb(86400, 1_000_000, 3, 1) > 700
