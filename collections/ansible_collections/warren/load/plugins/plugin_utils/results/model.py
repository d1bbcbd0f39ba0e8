# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The types of results.json and of the records that it is made from."""

from __future__ import annotations

import typing as t

Measurements = dict[str, t.Any]
Results = dict[str, t.Any]
Record = dict[str, t.Any]
"""What the module of a step returned."""
