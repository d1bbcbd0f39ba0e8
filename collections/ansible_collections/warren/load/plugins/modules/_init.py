#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _init
short_description: Write ansible.cfg, inventories, playbooks and an example into the current directory
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It can change in any release.
  - Never overwrites a file.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
attributes:
  check_mode:
    description: Writes nothing in check mode.
    support: full
options: {}
"""

EXAMPLES = r"""
- name: Write the project files
  warren.load._init:
"""

RETURN = r"""
written:
  description: The files that were created.
  returned: success
  type: list
  elements: str
  sample: [ansible.cfg]
kept:
  description: The files and inventory folders that already existed.
  returned: success
  type: list
  elements: str
  sample: [inventories/static/hosts.yml]
summary:
  description: RV(written) and RV(kept) as text, followed by the command to run next.
  returned: success
  type: str
  sample: Wrote ansible.cfg
"""
