# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The errors that a fault must cause are no warning, and hide no other error."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.node.sampler.log_lines import LevelCounts
from ansible_collections.warren.load.plugins.plugin_utils.explain.families.crash import logs
from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import Evidence

RAFT = "2027-01-01T01:54:24.872Z [ERROR] raft: "
VOTE = RAFT + 'failed to make requestVote RPC: target="{Voter manager-1 127.0.0.1:17001}" error=EOF term=3'
BEAT = RAFT + 'failed to heartbeat to: peer=127.0.0.1:17001 backoff time=10ms error="i/o timeout"'
STORE = RAFT + 'failed to commit logs: error="database not open"'
POLL = "Container sync error: failed to list containers: rpc error: code = Unavailable desc = connection error"
STOP = "Failed to stop container c1: rpc error: code = Unavailable desc = error reading from server: EOF"


@pytest.mark.parametrize(
    ("process", "lines", "hit", "warning"),
    [
        ("manager-2", [VOTE, BEAT], "manager-1", None),
        ("manager-2", [VOTE, BEAT], "manager-2", None),
        ("manager-2", [VOTE, STORE, BEAT], "manager-1", STORE),
        ("manager-2", [BEAT], "manager-3", BEAT),
        ("manager-2", [VOTE], None, VOTE),
        ("worker-1", [POLL], "manager-1", None),
        ("worker-1", [POLL, STOP], "worker-1", STOP),
        ("worker-1", [POLL], "worker-2", POLL),
    ],
)
def test_only_errors_that_the_fault_does_not_explain_are_a_warning(process, lines, hit, warning):
    counts = LevelCounts()
    for line in lines:
        counts.add(line.encode())
    measurements = {
        "resources": {f"{process.partition('-')[0]}s": [{"name": process, "log": counts.row()}]},
        "faults": {"faults": [{"kind": "cut", "target": hit, "start": 0.0, "end": 20.0}] if hit else []},
    }
    managers = [{"name": f"manager-{n + 1}", "raft_address": f"127.0.0.1:170{n}1"} for n in range(3)]
    found = logs(Evidence({"measurements": measurements, "environment": {"managers": managers}}))
    expected = [f"{process} logged 1 error; the first was: {warning}"] if warning else []
    assert [finding.sentence for finding in found if finding.severity == "warning"] == expected
