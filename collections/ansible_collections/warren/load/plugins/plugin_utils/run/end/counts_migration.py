# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Give the call counts of any release today's shape. They are in the journal, and in hollow workers' statistics."""

from __future__ import annotations

from collections.abc import Mapping

from ....module_utils.api.errors import from_message, is_handler_error
from ....module_utils.records.call_counts import CallCounts


def migrate(table: Mapping[str, CallCounts]) -> dict[str, CallCounts]:
    """Return the counts by RPC."""
    return {method: _with_handler_errors(counts) for method, counts in table.items()}


def _with_handler_errors(counts: CallCounts) -> CallCounts:
    """In early releases, only the messages told which errors came from a handler."""
    if "from_handler" in counts:
        return counts
    errors = {text: from_message(text) for text in counts.failed}
    from_handler = {text: counts.failed[text] for text, error in errors.items() if error and is_handler_error(error)}
    checks = CallCounts(checks=_with_handler_errors(counts.checks)) if counts.checks else CallCounts()
    return counts | checks | CallCounts(from_handler=from_handler)
