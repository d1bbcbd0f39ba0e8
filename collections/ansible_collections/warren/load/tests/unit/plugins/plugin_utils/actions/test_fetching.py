# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Files that a task reads as another user than the one who logs in."""

from __future__ import annotations

import os
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import pytest
from ansible.errors import AnsibleError

from ansible_collections.warren.load.plugins.plugin_utils.actions.fetching import fetch


def action(terminal: bool = False, cut: int | None = None) -> Any:
    """One that becomes somebody on this very machine; ``cut``: the answer ends after so many characters."""

    def execute(command: str) -> dict[str, Any]:
        done = subprocess.run(
            ["/bin/sh", "-c", f"printf Welcome; {command}"], capture_output=True, text=True, check=False
        )
        stdout = done.stdout.replace("\n", "\r\n") + "Shared connection closed.\r\n" if terminal else done.stdout
        return {"rc": done.returncode, "stdout": stdout[:cut], "stderr": done.stderr}

    return Mock(_connection=Mock(become=Mock(), _shell=Mock(quote=shlex.quote)), _low_level_execute_command=execute)


@pytest.mark.parametrize("terminal", [False, True])
def test_what_arrives_is_what_was_there(tmp_path: Path, terminal: bool) -> None:
    content = os.urandom(100_000)
    (tmp_path / "it's there").write_bytes(content)
    fetch(action(terminal), str(tmp_path / "it's there"), tmp_path / "here")
    assert (tmp_path / "here").read_bytes() == content


@pytest.mark.parametrize("size", [0, 999, 1000, 2000, 2001])
def test_a_file_arrives_in_chunks(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, size: int) -> None:
    monkeypatch.setattr(sys.modules[fetch.__module__], "CHUNK_BYTES", 1000)
    (tmp_path / "there").write_bytes(content := os.urandom(size))
    fetch(action(), str(tmp_path / "there"), tmp_path / "here", 2001)
    assert (tmp_path / "here").read_bytes() == content


def test_what_does_not_arrive_whole_is_an_error(tmp_path: Path) -> None:
    with pytest.raises(AnsibleError, match=r"missing cannot be read \(.*No such file"):
        fetch(action(), str(tmp_path / "missing"), tmp_path / "here")
    (tmp_path / "there").write_bytes(bytes(1000))
    with pytest.raises(AnsibleError, match="there cannot be read"):
        fetch(action(cut=500), str(tmp_path / "there"), tmp_path / "here")
    assert not (tmp_path / "here").exists()


@pytest.mark.parametrize("become", [None, Mock()])
def test_an_endless_file_is_refused(tmp_path: Path, become: Any) -> None:
    fetching = action()
    fetching._connection.become = become
    with pytest.raises(AnsibleError, match="/dev/zero has more than 1 MB"):
        fetch(fetching, "/dev/zero", tmp_path / "here", 1 << 20)
    fetching._connection.fetch_file.assert_not_called()
    assert not (tmp_path / "here").exists()


def test_a_message_in_the_middle_of_a_file_is_an_error(tmp_path):
    (tmp_path / "there").write_bytes(bytes(1000))
    interrupted = action()
    execute = interrupted._low_level_execute_command

    def with_broadcast(command):
        reply = execute(command)
        return reply | {"stdout": reply["stdout"].replace("AAAA", "AAAA\nThe system will reboot now!\n", 1)}

    interrupted._low_level_execute_command = with_broadcast
    with pytest.raises(AnsibleError, match="there arrived damaged"):
        fetch(interrupted, str(tmp_path / "there"), tmp_path / "here")
    assert not (tmp_path / "here").exists()


def test_a_file_is_fetched_from_an_offset_and_keeps_the_mode_of_its_copy(tmp_path):
    (tmp_path / "there").write_bytes(b"old new")
    (tmp_path / "here").touch(0o600)
    fetch(action(), str(tmp_path / "there"), tmp_path / "here", offset=4)
    assert ((tmp_path / "here").read_bytes(), (tmp_path / "here").stat().st_mode & 0o777) == (b"new", 0o600)
