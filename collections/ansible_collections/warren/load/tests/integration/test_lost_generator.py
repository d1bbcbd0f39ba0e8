# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""SSH to the generator is lost for good in the middle of a run."""

from __future__ import annotations

import json
import os
import re
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from xml.etree import ElementTree

import pytest

from ansible_collections.warren.load.tests.support.plays import TIME_LIMIT, eventually
from ansible_collections.warren.load.tests.support.ssh_hosts import made


@pytest.mark.long
def test_there_is_one_summary_and_it_begins_with_the_first_cause(tmp_path):
    with made(tmp_path, {"manager-1": "managers", "generator-1": "generators"}) as hosts, ThreadPoolExecutor() as pool:
        settings = {
            "warren_load_binary": os.environ.get("WARREN_BINARY") or str(hosts.program()),
            "warren_load_workers": 1,
            "warren_load_objectives_file": str(Path(__file__).with_name("counts.yml")),
        }
        play = pool.submit(hosts.play, "load-small", 2, **settings, services=2, warren_load_latency_seconds=60)
        status = "cat /var/lib/warren-load/*/runs/*/status.json 2>&-"
        eventually(
            lambda: play.done() or '"latency"' in hosts.run("generator-1", status), TIME_LIMIT, lambda: "latency"
        )
        hosts.kill("generator-1")
        said = play.result()

    assert said.count("\nVerdict: ") == 1
    run = tmp_path / "results/latest"
    results = json.loads((run / "results.json").read_text())
    failed = [row["name"] for row in results["run"]["phases"] if row["status"] == "failed"]
    assert failed == ["latency", "cleanup", "take-down", "lock"]
    assert all("the host" in row["error"] for row in results["run"]["phases"] if row["name"] in failed)
    summary = said.partition("━━")[2]
    for text in (summary, (run / "report.txt").read_text()):
        assert list(dict.fromkeys(re.findall(r"The phase (\S+) failed", text))) == failed
        assert re.search(r"ansible-playbook .*cleanup", text)
    cases = ElementTree.parse(run / "junit.xml").iterfind(".//testcase[@classname='warren.load.phases'][error]")
    assert [case.get("name") for case in cases] == failed
