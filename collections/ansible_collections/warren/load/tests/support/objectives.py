# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The built-in objectives, parsed once for all tests."""

from __future__ import annotations

import copy
import functools
from pathlib import Path

import yaml

FILE = Path(__file__).parents[2] / "roles/load/files/objectives.yml"


@functools.cache
def _parsed():
    return yaml.safe_load(FILE.read_text(encoding="utf-8"))


def built_in_objectives():
    """Return a copy that the caller may change."""
    return copy.deepcopy(_parsed())
