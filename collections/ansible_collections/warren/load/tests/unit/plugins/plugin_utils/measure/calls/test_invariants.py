# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.module_utils.records.measurements.checks import Failing
from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.measure.calls.final_checks import describe_reply_limit


@pytest.mark.parametrize(
    ("seconds", "start"), [(None, ""), (0, "Already"), (600, "In about 10 min,"), (259200, "In about 3 days,")]
)
def test_when_leaked_records_outgrow_a_reply(seconds, start):
    text = describe_reply_limit(load(Failing, {"reply_limit_in": seconds, "fullest_node": "w1"}))
    assert text.partition(" the records of w1")[0] == start
