#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _run_again
short_description: (internal) Run the current load test again, with other settings
author: warren.load contributors (@warren-load)
description: Internal.
options:
  settings:
    description: The settings that differ, by their names without the prefix.
    type: dict
    required: true
  log:
    description: The file that gets the output of the run.
    type: path
    required: true
"""

EXAMPLES = "\n# Internal.\n"
