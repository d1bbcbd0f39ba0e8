# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts with a bare Python, no pip and no way out send load and run hollow workers."""

from __future__ import annotations

import json
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.warren.load.tests.support import ssh_hosts

# The simulator in place of a Warren, on the manager: it sends the load too, so it has what runs that.
PROGRAM = """#!/bin/sh
exec /var/lib/warren-load/libraries/*/python /var/lib/warren-load/manager-1/warren-simulator.pyz "$@"
"""


@pytest.mark.long
def test_stock_hosts_send_load_and_run_hollow_workers(tmp_path: Path) -> None:
    """As root and as an ordinary user, with and without pipelining; and a second time nothing changes."""
    groups = {"manager-1": "managers", "worker-1": "workers", "worker-2": "workers"}
    with ssh_hosts.made(tmp_path, groups) as hosts:
        inventory = hosts.inventory / "hosts.json"
        listed = json.loads(inventory.read_text())
        listed["generators"] = {"hosts": {"manager-1": {}}}
        listed["workers"]["hosts"]["worker-1"]["ansible_pipelining"] = False
        listed["workers"]["hosts"]["worker-2"]["ansible_become"] = False
        inventory.write_text(json.dumps(listed))
        program = tmp_path / "warren"
        program.write_text(PROGRAM)
        program.chmod(0o755)
        given: dict[str, Any] = {
            "warren_load_binary": str(program),
            "warren_load_dialect": "tasks",
            "warren_load_worker_kind": "hollow",
            # With what simulated managers need, too.
            "generator_requirements": ["cryptography", "grpcio", "hpack", "jmespath", "protobuf"],
        }
        hosts.play("cluster-up", **given)
        assert set(re.findall(r"changed=(\d+)", hosts.play("cluster-up", **given))) == {"0"}
        # The generator asks the cluster, and both workers have registered there.
        assert "Nodes:      2 ready; 2 are hollow" in hosts.play("cluster-status", **given)
        # Debian's own Python serves all of them.
        assert len(list(tmp_path.rglob("packed/*.zip"))) == 1


@pytest.mark.long
def test_a_host_with_python_3_10_sends_load_and_gets_no_packages(tmp_path):
    """As Warren's own Lima VMs: hosts-up did not create them, and Ubuntu 22.04 has Python 3.10."""
    ask = [shutil.which("python3.10") or "false", "-c", "import sys; print(sys.base_prefix)"]
    prefix = subprocess.run(ask, capture_output=True, text=True, check=False).stdout.strip()
    if not prefix:
        pytest.skip("no older Python: python3.10 is not on PATH")
    if prefix in ("/usr", "/usr/local"):
        pytest.skip(f"no older Python: python3.10 shares {prefix} with other programs, so it cannot be copied to hosts")
    groups = {"manager-1": "managers", "worker-1": "workers"}
    python = {"ansible_python_interpreter": "/run/host/old/bin/python3.10"}
    with ssh_hosts.made(tmp_path, groups, **python) as hosts:
        for name in groups:
            shutil.copytree(prefix, Path(hosts.directory, hosts.name, "hosts", name, "run/host/old"), symlinks=True)
            # pyenv's builds load libpython from their original prefix, which a tmpfs hides on these hosts.
            hosts.run(name, f"[ -d '{prefix}' ] || (mkdir -p '{prefix}' && mount --bind /run/host/old '{prefix}')")
        inventory = hosts.inventory / "hosts.json"
        inventory.write_text(
            json.dumps(json.loads(inventory.read_text()) | {"generators": {"hosts": {"manager-1": {}}}})
        )
        given = {
            "warren_load_binary": str(hosts.program("--clock-factor", "10")),
            "warren_load_objectives_file": str(Path(__file__).with_name("counts.yml")),
            "warren_load_clock_factor": 10,
            "warren_load_latency_seconds": 1,
            "warren_load_latency_calls": 60,
            "services": 4,
        }
        hosts.run("worker-1", "mount --bind /dev/null $(command -v containerd) 2>&-")
        said = " ".join(hosts.play("cluster-up", code=2, **given).split())
        assert "worker-1 has no containerd, which real workers need" in said
        assert "-e warren_load_install_runtime=true" in said

        assert "Verdict: ✓ PASS" in hosts.play("load-small", **given, warren_load_worker_kind="hollow")
        assert [path.name.split("-")[1] for path in tmp_path.rglob("packed/*.zip")] == ["3.10"]
