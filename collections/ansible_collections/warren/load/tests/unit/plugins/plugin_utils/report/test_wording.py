# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Values as every report shows them."""

from __future__ import annotations

import pytest

from ansible_collections.warren.load.plugins.plugin_utils.report.wording import value_text


@pytest.mark.parametrize(
    ("value", "text"),
    [(4.9991, "4.999 s"), (5.00004, "5.00004 s"), (5, "5 s"), (4.9849, "4.98 s"), (499.7, "499.7 s"), (None, "–")],
)
def test_a_value_is_not_rounded_to_its_limit(value, text):
    assert value_text({"value": value, "unit": "s", "limits": {"target": 5, "acceptable": 500}}) == text


def test_a_lower_bound_is_marked():
    assert value_text({"value": 10, "unit": "s", "at_least": True}) == "≥ 10 s"
