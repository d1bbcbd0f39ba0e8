# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names of findings/rules.py and findings/*_rules.py, from before each family had its own file."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.plugin_utils._checks import (
    FAMILIES,
    calls,
    failover,
    findings,
    leaks,
    workers,
)
from ansible_collections.warren.load.plugins.plugin_utils._checks import resources as _resources
from ansible_collections.warren.load.plugins.plugin_utils.findings import evidence, measuring_rules

floor, sampling, measuring = (
    measuring_rules.generator_overhead,
    measuring_rules.sampler_overhead,
    _resources.measurement_memory_peak,
)
moved, lost = failover.unexpected_leader_changes, workers.lost_workers
held, leaked = leaks.hold_phase_problems, leaks.service_leaks
SLACK, TIMES_SLOWER = 1.0, calls.SLOWDOWN_FACTOR


def __getattr__(name: str) -> object:
    for module in (evidence, measuring_rules, *FAMILIES, findings) if not name.startswith("__") else ():
        if hasattr(module, name):
            return getattr(module, name)
    raise AttributeError(name)
