#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _begin_junit
short_description: Write a junit.xml that reports an error until the run replaces it
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It can change in any release.
  - Writes nothing if the callback P(warren.load.junit#callback) is enabled, because the callback then writes the file.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
attributes:
  check_mode:
    description: Writes nothing in check mode.
    support: full
options:
  results_dir:
    description: The top-level results folder.
    type: path
"""

EXAMPLES = r"""
- name: Write a pending JUnit report
  warren.load._begin_junit:
  register: load_junit
"""

RETURN = r"""
path:
  description: Where the report is. Empty in check mode.
  returned: success
  type: str
  sample: /home/me/results/junit.xml
"""
