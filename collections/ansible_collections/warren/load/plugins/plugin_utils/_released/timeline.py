# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that earlier releases offered in results/timeline.py."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.plugin_utils._run.timeline import timeline
from ansible_collections.warren.load.plugins.plugin_utils.results.fault_figures import MAX_OUTAGE_DELAY as SOON
from ansible_collections.warren.load.plugins.plugin_utils.results.fault_figures import (
    UNKNOWN_OFFSET_TOLERANCE as BEFORE,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.fault_figures import (
    failover,
    loss,
    offsets,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.fault_figures import fault_metrics as measured
from ansible_collections.warren.load.plugins.plugin_utils.results.fault_figures import (
    to_generator_clock as on_one_clock,
)

__all__ = ["BEFORE", "SOON", "failover", "loss", "measured", "offsets", "on_one_clock", "timeline"]
