# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that earlier releases offered in results/sampled.py."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.plugin_utils._run.peaks import BEGINS, PEAKS
from ansible_collections.warren.load.plugins.plugin_utils._run.peaks import annotate_peaks as located
from ansible_collections.warren.load.plugins.plugin_utils.results.process_figures import (
    DISTURBED_LIMIT,
    SLACK,
    Row,
    disturbance,
)
from ansible_collections.warren.load.plugins.plugin_utils.results.process_figures import merge_sampler_results as merged

__all__ = ["BEGINS", "DISTURBED_LIMIT", "PEAKS", "SLACK", "Row", "disturbance", "located", "merged"]
