# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _call
short_description: (internal) Call an internal module, or a function on the controller
author: warren.load contributors (@warren-load)
description: Internal.
options:
  call:
    description: Its name, as in C(plugins/action/_call.py). It gets the task's other options.
    type: str
    required: true
"""

EXAMPLES = "\n# Internal.\n"
