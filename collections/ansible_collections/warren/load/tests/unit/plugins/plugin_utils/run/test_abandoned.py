# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What killed playbooks left is removed, and nothing of one that runs."""

from __future__ import annotations

import os
import tempfile
from pathlib import Path

import pytest
from ansible import constants

from ansible_collections.warren.load.plugins.module_utils.node.state import state_folder
from ansible_collections.warren.load.plugins.plugin_utils.run import abandoned
from ansible_collections.warren.load.plugins.plugin_utils.settings.cluster import sandbox_network


@pytest.fixture
def state(tmp_path, monkeypatch):
    (tmp_path / "tmp").mkdir()
    monkeypatch.setattr(tempfile, "tempdir", str(tmp_path / "tmp"))
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path / "tmp/ansible-local-1"))
    return tmp_path / "state"


def start(state, part):
    record = abandoned.record_job(str(state), str(state / part), str(state.parent / "networks"))
    os.mkdir(record.temporary)
    state_folder.make(str(state / part))
    return record


def test_only_a_killed_job_is_removed(state):
    killed, running = start(state, "outage-1"), start(state, "outage-2")
    os.close(killed.lock)
    for check_mode in (True, False):
        assert [job.sandbox for job in abandoned.remove_all(str(state), check_mode=check_mode)] == [f"{state}/outage-1"]
    assert set(state.iterdir()) == {running.path, state / "outage-2"}
    assert list(Path(running.temporary).parent.iterdir()) == [Path(running.temporary)]
    os.close(running.lock)


def test_the_network_of_a_killed_part_is_removed(state, monkeypatch):
    os.close(start(state, "hybrid-1").lock)
    name, removed = sandbox_network.name_for(f"{state}/hybrid-1"), []
    (state.parent / "networks" / name).mkdir(parents=True)
    monkeypatch.setattr(abandoned.netns_hosts, "down", lambda *arguments: removed.append(arguments))
    abandoned.remove_all(str(state))
    assert removed == [(f"{state.parent}/networks", name, f"{state}/hybrid-1")]


def test_a_folder_that_is_not_ours_stays_and_does_not_keep_the_others(state):
    records = [start(state, part) for part in ("a", "b", "c")]
    for record in records:
        os.close(record.lock)
    (state / "b" / state_folder.MARKER).rename(state / "b/notes.txt")
    with pytest.raises(abandoned.RemovalError, match="did not create"):
        abandoned.remove_all(str(state))
    assert set(state.iterdir()) == {records[1].path, state / "b"}


def test_the_temporary_folder_of_a_playbook_goes_once_it_has_ended(state):
    ours, other = (state.parent / f"tmp/ansible-local-{name}" for name in ("2", "of-another-playbook"))
    for folder in (ours, other):
        folder.mkdir()
    lock = abandoned._write_locked(ours / abandoned._playbook_file(), abandoned.Belongings([str(ours)]))
    assert abandoned.remove_all(str(state)) == []
    os.close(lock)
    abandoned.remove_all(str(state))
    assert list(ours.parent.iterdir()) == [other]
