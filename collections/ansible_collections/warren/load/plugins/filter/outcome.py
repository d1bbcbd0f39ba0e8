# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The filter `warren.load.outcome`. Documented in outcome.yml beside it."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.plugin_utils._released.outcome_filter import outcome


class FilterModule:
    def filters(self) -> dict[str, object]:
        """Return this plugin's filters, keyed by name."""
        return {"outcome": outcome}
