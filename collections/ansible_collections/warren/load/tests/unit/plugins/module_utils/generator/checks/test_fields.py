# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a sentence says of a record's wrong fields."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.module_utils.api.schema import message
from ansible_collections.warren.load.plugins.module_utils.generator.checks.fields import describe, differences


def sentence(written, **returned):
    return describe(list(differences(message("Service")(**returned), written)))


def test_a_missing_message_is_not_read_as_its_defaults():
    written = {"health_check": {"type": 2, "retries": 3}}
    assert sentence(written) == "health_check missing instead of set"
    assert sentence(written, health_check={"retries": 3}) == "health_check.type HTTP instead of EXEC"


def test_many_alike_differences_hide_no_other():
    written = {"env": {"A": "0", "B": "1", "C": "2", "D": "3"}, "image": "new"}
    assert sentence(written, env={"0": "A", "1": "B", "2": "C", "3": "D"}, image="old") == (
        "env.0 set instead of unset, env.1 set instead of unset, env.A unset instead of set, "
        "image 'old' instead of 'new', and 5 more differences"
    )
