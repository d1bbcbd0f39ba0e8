# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Options that name processes and files on a module's host."""

from __future__ import annotations


class ModuleDocFragment:
    """Options that name processes and files on a module's host."""

    DOCUMENTATION = r"""
options:
  processes:
    description: The processes to inspect, in the format of O(warren.load.sampler#module:processes).
    type: list
    elements: dict
    required: true
"""

    CLUSTER = r"""
options:
  _cluster:
    description: Private to the collection. The managers' API addresses, to find workers that O(processes) lacks.
    type: list
    elements: str
    version_added: 0.6.0
"""
