#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _login
short_description: (internal) Check the login to a host and find its state folder
author: warren.load contributors (@warren-load)
description: Internal.
options:
  finds_client:
    description: Whether to find the address from which the controller logs in, too.
    type: bool
    default: false
"""

EXAMPLES = "\n# Internal.\n"
