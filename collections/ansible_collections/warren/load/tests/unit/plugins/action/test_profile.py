# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""What is done on the controller with the profiles that a host has taken."""

from __future__ import annotations

import json
import tarfile
from pathlib import Path
from unittest.mock import Mock

import pytest

from ansible_collections.warren.load.plugins.action import profile
from ansible_collections.warren.load.plugins.plugin_utils.calls import profile_report
from ansible_collections.warren.load.tests.unit.fixtures.pprof.record import HERE
from ansible_collections.warren.load.tests.unit.plugins.plugin_utils.profiles.test_summary import earlier, row

from .conftest import Host, make_call

COLLECTION = Path(__file__).parents[4]


@pytest.fixture
def taken(tmp_path):
    """What the module returns that has taken two profiles."""
    rows = [row("load", "heap"), row("load", "cpu")]
    archive = tmp_path / "profiles.tar"
    with tarfile.open(archive, "w") as out:
        out.add(HERE / "heap-after.pb.gz", arcname=rows[0]["file"])
        out.add(HERE / "cpu.pb.gz", arcname=rows[1]["file"])
    return {"changed": False, "rows": rows, "archive": str(archive), "unavailable": ["worker-1 has no profile."]}


def fetched(taken, folder, host=None):
    task = Mock(args={"dir": "/x", "fetch_to": str(folder)}, check_mode=False, async_val=0, no_log=False)
    action = profile.ActionModule(task, host or Host(), Mock(), Mock(), Mock(), Mock())
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(action, "_execute_module", lambda **_words: dict(taken))
        patch.setattr(action, "_low_level_execute_command", action._connection.execute)
        return action.run(None, {"inventory_hostname": "node-1"})


def test_profiles_come_to_the_controller(taken, tmp_path):
    told = fetched(taken, tmp_path / "results/profiles")
    assert sorted(path.name for path in (tmp_path / "results/profiles").iterdir()) == [
        "manager-1-load-cpu.pb.gz",
        "manager-1-load-heap.pb.gz",
    ]
    assert all(capture["top"]["function"] for capture in told["rows"])
    assert told["unavailable"] == ["worker-1 has no profile."]
    assert "archive" not in told


def test_a_host_that_is_lost_meanwhile_costs_a_sentence(taken, tmp_path):
    host = Host()
    host.broken = True
    told = fetched(taken, tmp_path / "profiles", host)
    assert told["rows"] == []
    assert told["unavailable"][1].startswith("The profiles of node-1 were not fetched: connection lost")
    assert not told.get("failed")


@pytest.fixture
def report(shown):
    """Runs the report; returns what it returned and what it showed."""

    def report(check=False, **args):
        return make_call("_profile_report", args, check=check).run(None, {}), [text for text, _how in shown]

    return report


def test_index_and_pages_lie_beside_the_profiles(taken, tmp_path, report):
    folder = tmp_path / "profiles"
    results = [{**fetched(taken, folder), "item": {"host": "node-1"}}]
    told, lines = report(results=results, folder=str(folder), first_create=990, show=True)
    index = json.loads((folder / "index.json").read_text(encoding="utf-8"))
    assert index == json.loads(json.dumps(told["profiles"]))
    assert index["captures"][0]["host"] == "node-1"
    assert index["captures"][0]["at"] == 10
    for page in index["pages"]:
        assert (folder / page).read_text(encoding="utf-8").startswith("<!DOCTYPE html>")
    assert "manager-1: " in lines[0]


def test_nothing_taken_leaves_nothing(tmp_path, report):
    told, lines = report(folder=str(tmp_path / "profiles"), note="Simulated managers have no profiles.", show=True)
    assert told["profiles"]["unavailable"] == ["Simulated managers have no profiles."]
    assert lines == ["! Simulated managers have no profiles."]
    assert not (tmp_path / "profiles").exists()


def test_in_check_mode_nothing_is_read(tmp_path, report):
    assert report(check=True, folder=str(tmp_path), show=True) == ({"changed": False}, [])


@pytest.mark.parametrize("searched", ["results", "results/old/profiles"])
def test_heaps_are_compared_with_those_of_an_earlier_run(tmp_path, report, searched):
    (tmp_path / "results/old").mkdir(parents=True)
    earlier(tmp_path / "results/old")
    folder, heap = tmp_path / "results/new/profiles", row("now", "heap")
    with tarfile.open(tmp_path / "profiles.tar", "w") as archive:
        archive.add(HERE / "heap-after.pb.gz", arcname=heap["file"])
    taken = fetched({"rows": [heap], "archive": str(tmp_path / "profiles.tar"), "unavailable": []}, folder)
    results = [{**taken, "item": {"host": "node-1"}}]
    _result, lines = report(results=results, folder=str(folder), earlier=str(tmp_path / searched), show=True)
    assert "Heaps are compared with those captured 15 min earlier" in lines[0]
    assert (folder / "manager-1-heap-change.html").is_file()


def test_the_search_for_earlier_profiles_skips_the_current_ones_and_the_link_to_the_latest_run(tmp_path):
    for name in ("old/profiles", "profiles-20261123", "new/profiles"):
        (tmp_path / name).mkdir(parents=True)
    (tmp_path / "latest").symlink_to("new")
    folders = profile_report._earlier_profile_folders(str(tmp_path), tmp_path / "new/profiles")
    assert sorted(folders) == [tmp_path / "old/profiles", tmp_path / "profiles-20261123"]
