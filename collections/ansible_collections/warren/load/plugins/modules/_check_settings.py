#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _check_settings
short_description: Check for invalid and unused settings
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It can change in any release.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
attributes:
  check_mode:
    description: Runs the same checks in check mode.
    support: full
options:
  playbook:
    description: >-
      The playbook that is running. It determines which settings are in use. V(run) stands for all load tests.
    type: str
    default: ""
  errors:
    description: The errors that a lookup found in the settings.
    type: list
    elements: str
    default: []
"""

EXAMPLES = r"""
- name: Check the settings
  warren.load._check_settings:
    playbook: report
"""

RETURN = r"""
msg:
  description: One line for each mistake.
  returned: on failure
  type: str
  sample: "binary is not a setting: did you mean warren_load_binary?"
"""
