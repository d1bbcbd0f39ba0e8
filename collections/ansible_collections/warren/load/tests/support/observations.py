# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Build the input of the fold from what modules return."""

from __future__ import annotations

import typing as t

from ansible_collections.warren.load.plugins.module_utils.records.shapes import load
from ansible_collections.warren.load.plugins.plugin_utils.phases.folding import Observations


def observations_of(**fields):
    kinds = t.get_type_hints(Observations)
    return Observations(**{name: load(kinds[name], value) for name, value in fields.items()})
