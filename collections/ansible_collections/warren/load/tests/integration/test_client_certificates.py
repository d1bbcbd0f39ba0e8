# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A cluster that demands client certificates needs no setting, and its key is neither shown nor left behind."""

from __future__ import annotations

import base64
import json
import os
from pathlib import Path
from typing import Any

import pytest

from ansible_collections.warren.load.plugins.module_utils.files import ISSUED_CERTIFICATE
from ansible_collections.warren.load.tests.support import ssh_hosts

from .conftest import Sandbox

LOAD: dict[str, Any] = {
    "services": 2,
    "warren_load_latency_calls": 50,
    "warren_load_latency_seconds": 1,
    "warren_load_latency_warm_up": 0,
    "warren_load_probe_services": 0,
    "warren_load_objectives_file": str(Path(__file__).parent / "counts.yml"),
}
SWITCH = "client-certificates"


def assert_no_key(said: str, folder: Path) -> None:
    for kind in (b"RSA PRIVATE", b"EC PRIVATE", b"PRIVATE"):
        assert base64.b64encode(b"-----BEGIN " + kind).decode()[:24] not in said
    assert "PRIVATE KEY" not in said
    assert not list(folder.rglob(ISSUED_CERTIFICATE))
    assert not [
        path for path in (folder / "results").rglob("*") if path.is_file() and b"PRIVATE KEY" in path.read_bytes()
    ]


def test_a_load_test_in_the_sandbox(sandbox: Sandbox) -> None:
    run = sandbox.play("load-small", "-vvv", **LOAD, warren_load_defects=[SWITCH], warren_load_clock_factor=5)
    assert run.rc == 0
    assert_no_key(run.stdout, sandbox.folder)


@pytest.mark.long
def test_generators_and_hollow_workers_on_other_hosts(tmp_path: Path) -> None:
    groups = {"manager-1": "managers", "first": "generators", "second": "generators"}
    groups |= {"worker-1": "workers", "cheap-1": "workers"}
    with ssh_hosts.made(tmp_path, groups) as hosts:
        inventory = json.loads((hosts.inventory / "hosts.json").read_text())
        inventory["hollow_workers"] = {"hosts": {"cheap-1": inventory["workers"]["hosts"].pop("cheap-1")}}
        (hosts.inventory / "hosts.json").write_text(json.dumps(inventory))
        program = os.environ.get("WARREN_BINARY") or hosts.program("--dialect containers --defect", SWITCH, tls=True)
        hosts.environment |= {"ANSIBLE_VERBOSITY": "3"}
        nodes = {"warren_load_binary": str(program), "warren_load_workers": 2, "warren_load_worker_kind": "hollow"}
        assert_no_key(hosts.play("load-small", 0, **LOAD, **nodes, confirm=True), tmp_path)
        measured = json.loads((tmp_path / "results/latest/results.json").read_text())["measurements"]
        assert (measured["latency"]["ok"], measured["await"]["nodes_ready"]) == (50, 3)
        assert [hosts.run(name, f"find /var/lib -name {ISSUED_CERTIFICATE}") for name in groups] == [""] * len(groups)
