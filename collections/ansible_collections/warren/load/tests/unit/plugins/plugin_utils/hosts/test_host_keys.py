# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

import shlex
import shutil
import subprocess
from pathlib import Path

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.hosts.host_keys import (
    known_hosts_file,
    login_keys,
    logins_file,
    ssh_arguments,
)


def test_each_inventory_has_a_file_of_its_own() -> None:
    first, second = (known_hosts_file("/state", f"/{home}/inventories/aws") for home in ("a", "b"))
    assert first != second
    assert first.startswith("/state/known_hosts/aws-")
    assert known_hosts_file("/state", "") == known_hosts_file("/state", "")


@pytest.mark.skipif(shutil.which("ssh") is None, reason="ssh is not installed")
@pytest.mark.parametrize("path", ["/state/known", "/my state/100%/known"])
def test_ssh_itself_reads_them_as_meant(path: str) -> None:
    arguments = shlex.split(ssh_arguments(path, "i-1", [f"{path}-key"]))
    done = subprocess.run(
        ["ssh", "-F", "none", "-G", *arguments, "192.0.2.1"], capture_output=True, text=True, check=True
    )
    settings = dict(line.partition(" ")[::2] for line in done.stdout.splitlines())
    assert settings["stricthostkeychecking"] == "accept-new"
    assert settings["userknownhostsfile"].replace("%%", "%") == path
    assert settings["identityfile"].replace("%%", "%") == f"{path}-key"
    assert settings["hostkeyalias"] == "warren-load-i-1"
    assert "HostKeyAlias" not in ssh_arguments(path)


def test_the_given_and_the_recorded_keys_are_used_if_their_private_keys_exist(tmp_path, monkeypatch):
    monkeypatch.setenv("HOME", str(tmp_path))
    pins, given, recorded = (str(tmp_path / name) for name in ("pins", "given", "recorded"))
    Path(given).touch()
    Path(recorded).touch()
    assert login_keys(pins, "") == []
    assert login_keys(pins, "~/given.pub") == [given]
    Path(logins_file(pins)).write_text(f"{recorded}.pub\n{tmp_path}/in-agent.pub\n{given}.pub\n", encoding="utf-8")
    assert login_keys(pins, "") == [recorded, given]
    assert login_keys(pins, "~/given.pub") == [given, recorded]
