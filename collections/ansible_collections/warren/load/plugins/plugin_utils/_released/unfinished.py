# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The names that earlier releases offered in results/unfinished.py."""

from __future__ import annotations

from ansible_collections.warren.load.plugins.plugin_utils._phases.call_phase import SLOWEST_CALLS_LISTED as SLOWEST
from ansible_collections.warren.load.plugins.plugin_utils._run.unfinished import (
    BEGUN,
    Document,
    begin,
    end,
    find,
    options,
    outline,
)
from ansible_collections.warren.load.plugins.plugin_utils._run.unfinished import STATUS_FILE as STATUS
from ansible_collections.warren.load.plugins.plugin_utils._run.unfinished import read_begun as told

__all__ = ["BEGUN", "SLOWEST", "STATUS", "Document", "begin", "end", "find", "options", "outline", "told"]
