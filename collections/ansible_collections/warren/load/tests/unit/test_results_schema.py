# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/results.schema.json allows everything that the code can write."""

from __future__ import annotations

import json

from ansible_collections.warren.load.plugins.module_utils.node.profiler.profiling import MOMENTS
from ansible_collections.warren.load.plugins.module_utils.stats.summaries import Number
from ansible_collections.warren.load.tests.support.documented import DOCS

DEFINITIONS = json.loads((DOCS / "results.schema.json").read_text(encoding="utf-8"))["$defs"]


def test_every_key_of_a_number_is_declared():
    assert set(Number.__annotations__) <= set(DEFINITIONS["number"]["properties"])


def test_every_moment_of_a_profile_is_declared():
    capture = DEFINITIONS["profiles"]["properties"]["captures"]["items"]
    assert set(MOMENTS) <= set(capture["properties"]["moment"]["enum"])
