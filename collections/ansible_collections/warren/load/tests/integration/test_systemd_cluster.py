# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster on a host that systemd runs: its programs are units, which outlive the login that started them."""

from __future__ import annotations

import json
import os
import shlex
import sys
from pathlib import Path

from ansible_collections.warren.load.tests.support import systemd_host
from ansible_collections.warren.load.tests.support.worlds import python_environment

LOCAL = {"ansible_connection": "local", "ansible_python_interpreter": sys.executable, "ansible_host": "127.0.0.1"}


def test_programs_are_units_from_up_to_down(tmp_path: Path) -> None:
    # The simulator under a name of its own, as a Warren that somebody built would be given.
    program = tmp_path / "warren"
    settings = " ".join(f"{name}={shlex.quote(value)}" for name, value in python_environment().items())
    program.write_text(f'#!/bin/sh\nexec env {settings} {sys.executable} -m warren_simulator "$@"\n')
    program.chmod(0o755)
    groups = {"managers": {"hosts": {"manager-1": LOCAL}}, "generators": {"hosts": {"localhost": LOCAL}}}
    (tmp_path / "hosts.json").write_text(json.dumps({"all": {"children": groups}}))
    given = {
        "warren_load_sandbox": False,
        "warren_load_cluster": "units",
        "warren_load_binary": str(program),
        "warren_load_state_dir": str(tmp_path / "state"),
        "warren_load_results_dir": str(tmp_path / "results"),
        "warren_load_dialect": "tasks",
        "wipe": True,
    }
    path = f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"

    with systemd_host.at_hand() as host:

        def play(name: str) -> str:
            words = ["ansible-playbook", "-i", str(tmp_path / "hosts.json"), f"playbooks/{name}.yml"]
            environment = os.environ | {"PATH": path}
            done = host.run(*words, "-e", json.dumps(given), cwd=systemd_host.ROOT, env=environment)
            print(done.stdout)
            assert done.returncode == 0, name
            return done.stdout

        def units() -> list[str]:
            listed = host.run("systemctl", "list-units", "--plain", "--no-legend", "--all", "warren-load-units-*")
            return [line.split()[0] for line in listed.stdout.splitlines()]

        play("cluster-up")
        assert units() == ["warren-load-units-manager-1.service"]
        shown = host.run("systemctl", "show", *units(), "--property=ActiveState,Restart,KillMode").stdout
        assert set(shown.split()) == {"ActiveState=active", "Restart=no", "KillMode=control-group"}
        holders = ("systemctl", "list-units", "--plain", "--no-legend", "--type=scope")
        assert "Firewall of a Warren manager" in host.run(*holders).stdout
        play("cluster-down")
        assert units() == []
        assert "Firewall" not in host.run(*holders).stdout


def test_a_restarted_follower_outlives_its_watchdog_and_leaves_no_unit(sandbox) -> None:
    load = {"services": 12, "replicas": 2, "warren_load_create_rate": 4, "warren_load_clock_factor": 10}
    fault = {"fault": "restart", "fault_target": "follower", "fault_after": 1, "fault_seconds": 1}
    settings = fault | {"fixed": "manager-restart", "objectives_file": str(Path(__file__).with_name("counts.yml"))}
    given = sandbox.variables | load | {f"warren_load_{name}": value for name, value in settings.items()}
    del given["warren_load_latency_seconds"]
    environment = os.environ | {"PATH": f"{Path(sys.executable).parent}{os.pathsep}{os.environ['PATH']}"}
    with systemd_host.at_hand() as host:
        listing = ("systemctl", "list-units", "--plain", "--no-legend", "--all", "warren-load-restarted-*")
        before = host.run(*listing).stdout
        words = ["ansible-playbook", "playbooks/leader-loss.yml", "-e", json.dumps(given)]
        done = host.run(*words, cwd=systemd_host.ROOT, env=environment)
        assert done.returncode == 0, done.stdout
        assert host.run(*listing).stdout == before
    measurements = json.loads((sandbox.results / "latest/results.json").read_bytes())["measurements"]
    managers = measurements["resources"]["managers"]
    assert [row["name"] for row in managers if row["restarts"] and not row["ended"]] == ["manager-2"]
