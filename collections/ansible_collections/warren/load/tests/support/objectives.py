# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The built-in objectives, parsed once for all tests."""

from __future__ import annotations

import copy
from pathlib import Path

from .yaml_files import read_yaml

FILE = Path(__file__).parents[2] / "roles/load/files/objectives.yml"


def built_in_objectives():
    """Return a copy that the caller may change."""
    return copy.deepcopy(read_yaml(FILE))


# An objectives file that every run with a service misses.
IMPOSSIBLE = """
- id: impossible
  label: Impossible
  sentence: No service is created.
  source: this test
  statistic: count
  path: create.created
  unit: services
  direction: equal
  limits: {target: 0}
  timed: false
"""
