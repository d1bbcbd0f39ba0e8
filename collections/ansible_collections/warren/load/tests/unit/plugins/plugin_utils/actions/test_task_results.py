# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What an action hands to Ansible."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.module_utils.records.figures import Figure
from ansible_collections.warren.load.plugins.plugin_utils.actions.task_results import without_records


def test_a_record_becomes_a_dictionary_at_any_depth():
    (figure,) = without_records({"step": {"figures": [Figure(value=1.0)]}})["step"]["figures"]
    assert (figure.__class__, figure) == (dict, {"value": 1.0})
