# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.records.step import StepRecord
from ansible_collections.warren.load.plugins.plugin_utils.measure.calls.final_checks import agreement_metrics


@pytest.mark.parametrize(
    ("refusing", "value", "unjudged"), [(["manager-2"], 0, "only the leader answers reads"), ([], None, None)]
)
def test_managers_that_were_not_compared_do_not_agree(refusing, value, unjudged):
    check = {"differing": 0, "compared": [], "refusing": refusing}
    count = agreement_metrics([StepRecord(measurements={"invariants": {"services": 1}, "agreement": check})], [])[
        "differing"
    ]
    assert (count["value"], count.get("unjudged")) == (value, unjudged)
