# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which missed objectives are reported as one problem."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.objectives.causes import group_by_cause

SLOW = ["reads-during-create-p99", "failed-creations"]


@pytest.mark.parametrize(
    ("missed", "groups"),
    [
        (
            ["manager-memory", *SLOW, "scheduler-latency", "containers-running"],
            [["containers-running", *SLOW, "scheduler-latency"], ["manager-memory"]],
        ),
        ([*SLOW, "containers-running"], [[SLOW[0]], [SLOW[1]], ["containers-running"]]),
    ],
)
def test_missing_containers_explain_a_slow_api_only_if_the_scheduler_is_behind(missed, groups):
    assert [[entry["id"] for entry in group] for group in group_by_cause([{"id": name} for name in missed])] == groups
