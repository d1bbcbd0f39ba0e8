# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which problems of different parts are shown as one."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.explain.findings.evidence import Finding
from ansible_collections.warren.load.tests.support.scorecards import Stored


@pytest.fixture
def stored(tmp_path):
    return Stored("with-hybrid", tmp_path)


def refuse(stored, part, restating_id, other_id):
    """Give a part one miss, a finding that restates it, and an earlier finding about another objective."""
    stored.miss(part, "calls-refused")
    stored.runs[part]["findings"] += [
        Finding(other_id, "problem", "another finding", families=["refusals"], objective="containers-running").row(),
        Finding(restating_id, "problem", "the miss in detail", objective="calls-refused").row(),
    ]


@pytest.mark.parametrize(
    ("second", "problems"),
    [(("rpc-refused-GetService", "heartbeats"), 1), (("rpc-refused-GetNode", "not-running"), 2)],
    ids=["the same refusal", "another refusal"],
)
def test_the_finding_that_restates_a_miss_decides_whether_two_parts_failed_alike(stored, second, problems):
    refuse(stored, "load", "rpc-refused-GetService", "not-running")
    refuse(stored, "services", *second)
    assert len(stored.card().problems) == problems
