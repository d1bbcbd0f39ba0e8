# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names of findings/invariant_rules.py."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.plugin_utils._checks.containers import containers
from ansible_collections.warren.load.plugins.plugin_utils._checks.leaks import leaks
from ansible_collections.warren.load.plugins.plugin_utils._checks.replies import (
    SLOW_READ,
    SLOW_WRITE,
    failed_or_slow_rpcs,
)
from ansible_collections.warren.load.plugins.plugin_utils._checks.writes import writes

__all__ = ["SLOW_READ", "SLOW_WRITE", "containers", "failed_or_slow_rpcs", "leaks", "writes"]
