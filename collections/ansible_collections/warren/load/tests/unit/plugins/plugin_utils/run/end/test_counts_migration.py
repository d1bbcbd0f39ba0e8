# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

from ansible_collections.warren.load.plugins.module_utils.api.errors import classify
from ansible_collections.warren.load.plugins.module_utils.records.call_counts import CallCounts
from ansible_collections.warren.load.plugins.plugin_utils.run.end.counts_migration import migrate

REFUSED = str(classify("INTERNAL", "failed to store the service", "GetService"))
FAILED = {REFUSED: 2, str(classify("UNAVAILABLE", "connection refused", "GetService")): 3}


def test_counts_of_an_early_release_get_the_handlers_errors_from_their_messages():
    (counts,) = migrate({"GetService": CallCounts(failed=FAILED, checks=CallCounts(failed=FAILED))}).values()
    assert counts.from_handler == counts.checks.from_handler == {REFUSED: 2}


def test_counts_of_today_are_unchanged():
    table = {"GetService": CallCounts(failed=FAILED, from_handler={})}
    assert migrate(table) == table
