# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""The filter `warren.load.over_rounds`. Documented in over_rounds.yml beside it."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.plugin_utils.results.rounds import merge_rounds


class FilterModule:
    def filters(self) -> dict[str, object]:
        """Return this plugin's filters, keyed by name."""
        return {"over_rounds": merge_rounds}
