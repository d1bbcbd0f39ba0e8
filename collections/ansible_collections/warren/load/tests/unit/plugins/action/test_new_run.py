# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import os

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.calls import beginning

from .conftest import make_call

WHOLE = {"groups": {"generators": ["localhost"]}, "ansible_play_hosts_all": ["manager-1", "localhost"]}


def run(folder, *, check=False, **variables):
    return make_call("_new_run", {"results_dir": str(folder)}, check=check).run(task_vars=WHOLE | variables)


@pytest.fixture
def home(tmp_path, monkeypatch):
    monkeypatch.setattr(beginning, "callback_writes", lambda: False)
    (tmp_path / "old").mkdir()
    (tmp_path / "latest").symlink_to("old")
    (tmp_path / "junit.xml").write_text("green")
    return tmp_path


def test_nothing_of_an_earlier_run_stands_for_the_new_one(home, monkeypatch):
    assert run(home, check=True)["removed"] == []
    assert len(os.listdir(home)) == 3
    assert run(home)["removed"] == ["latest", "junit.xml"]
    assert os.listdir(home) == ["old"]
    assert run(home)["removed"] == []
    assert run(home / "nowhere" / "results")["removed"] == []
    monkeypatch.setattr(beginning, "callback_writes", lambda: True)
    (home / "junit.xml").write_text("of this run")
    assert run(home)["removed"] == []


def test_a_folder_that_is_called_latest_is_refused(home):
    (home / "latest").unlink()
    (home / "latest").mkdir()
    assert "latest is not a link to the newest run" in run(home)["msg"]


@pytest.mark.parametrize(
    ("variables", "said"),
    [
        ({"ansible_run_tags": ["bring_up"]}, "--tags bring_up skips the tasks that send the load"),
        ({"ansible_skip_tags": ["load"]}, "--skip-tags load skips the tasks that send the load"),
        (
            {"ansible_limit": "manager-1", "ansible_play_hosts_all": ["manager-1"]},
            "--limit manager-1 leaves out the host that sends the load, localhost,",
        ),
        (
            {"ansible_limit": "manager-1", "groups": {}, "ansible_play_hosts_all": ["manager-1"]},
            "--limit manager-1 leaves out the host that sends the load, so",
        ),
    ],
)
def test_a_run_that_would_send_no_load_is_refused(home, variables, said):
    result = run(home, **variables)
    assert result["failed"]
    assert said in result["msg"]
    assert "latest" not in os.listdir(home)


@pytest.mark.parametrize(
    "variables",
    [
        {"ansible_run_tags": ["all"], "ansible_skip_tags": []},
        {"ansible_run_tags": ["load"]},
        {"ansible_limit": "localhost,manager-1"},
        {"ansible_limit": "localhost,manager-1", "groups": {}},
        {"ansible_limit": "all", "groups": {}},
        {"groups": {}},
    ],
)
def test_a_whole_run_is_none_of_its_business(home, variables):
    assert "failed" not in run(home, **variables)
