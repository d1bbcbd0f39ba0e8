# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The boot scripts, with stand-ins for the programs and files through which they change a host."""

from __future__ import annotations

import shutil
import subprocess
import sys

import pytest
import yaml

from ansible_collections.warren.load.plugins.plugin_utils.hosts import aws
from ansible_collections.warren.load.plugins.plugin_utils.hosts.first_boot import PASS_PROXY_TO_LOGINS, cloud_config

each_cloud = pytest.mark.parametrize(
    "user_data", [cloud_config(), aws.user_data("20261123T200000Z")], ids=["hetzner", "aws"]
)


@pytest.mark.parametrize("snap", [False, True])
@each_cloud
def test_updates_are_turned_off_without_waiting_for_the_boot(tmp_path, user_data, snap):
    assert user_data.startswith("#cloud-config\n")
    settings = yaml.safe_load(user_data)
    assert settings["package_upgrade"] is False
    for name in ("systemctl", "systemd-run", *(["snap"] if snap else [])):
        (tmp_path / name).write_text(f'#!/bin/sh\necho {name} "$@"\n')
        (tmp_path / name).chmod(0o755)
    # PATH has only the recorders, so this machine's systemd is not touched.
    script = settings["bootcmd"][0].replace("/run/systemd/system", "/") + "echo next command"
    output = subprocess.check_output([shutil.which("sh"), "-c", script], env={"PATH": str(tmp_path)}, text=True)
    stop, mask, *holds, last = (set(line.split()) for line in output.splitlines())
    timers = {"apt-daily.timer", "apt-daily-upgrade.timer", "dnf-automatic.timer"}
    assert mask >= {"mask", *timers}
    assert stop >= {"stop", "--no-block", *timers}
    assert [hold >= {"systemd-run", "--no-block", "--hold"} for hold in holds] == ([True] if snap else [])
    assert last == {"next", "command"}


@each_cloud
@pytest.mark.parametrize(("before", "after"), [(128, 65536), (8192, 65536), (1048576, 1048576), (None, None)])
def test_the_inotify_limit_is_raised_at_every_boot_and_never_lowered(tmp_path, user_data, before, after):
    limit = tmp_path / "max_user_instances"
    if before:
        limit.write_text(f"{before}\n")
    (script,) = (command for command in yaml.safe_load(user_data)["bootcmd"] if "/proc/sys/fs/inotify/" in command)
    script = script.replace("/proc/sys/fs/inotify/", "./") + "echo next command"
    output = subprocess.check_output(["sh", "-euc", script], cwd=tmp_path, stderr=subprocess.STDOUT, text=True)
    assert output == "next command\n"
    assert (int(limit.read_text()) if limit.exists() else None) == after


@pytest.mark.skipif(sys.platform != "linux", reason="the script runs in Linux VMs, with GNU sed")
def test_logins_get_the_proxy_of_the_latest_boot(tmp_path):
    (tmp_path / "sudoers.d").mkdir()
    (tmp_path / "environment").write_text("LANG=C\n")
    for proxy in ({"HTTP_PROXY": "http://old:1"}, {"https_proxy": "http://user:p$w@new:3128", "SECRET": "x"}):
        (tmp_path / "sudoers.d/warren-load-proxy").unlink(missing_ok=True)  # only root can overwrite it
        script = PASS_PROXY_TO_LOGINS.replace("/etc/", "./")
        subprocess.run(["sh", "-c", script], cwd=tmp_path, env={"PATH": "/usr/bin:/bin", **proxy}, check=True)
    lines = [line for line in (tmp_path / "environment").read_text().splitlines() if not line.startswith("#")]
    assert lines == ["LANG=C", "https_proxy=http://user:p$w@new:3128"]
    assert 'env_keep += "http_proxy https_proxy ' in (tmp_path / "sudoers.d/warren-load-proxy").read_text()
