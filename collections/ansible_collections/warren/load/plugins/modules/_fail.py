#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _fail
short_description: Fail, and record the reason in a pending junit.xml
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It can change in any release.
  - Outside a load test, the module behaves like M(ansible.builtin.fail).
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
attributes:
  check_mode:
    description: Writes nothing in check mode.
    support: full
options:
  msg:
    description: The error message. In a C(rescue) section it defaults to the message of the failed task.
    type: str
  _summarised:
    description: Whether a summary has already given the reason. The callback C(quiet) then omits the message.
    type: bool
    default: false
    version_added: 0.6.0
"""

EXAMPLES = r"""
- name: Refuse the run
  warren.load._fail:
    msg: The inventory has no hosts.
"""

RETURN = r"""
reraised:
  description: Tells the callbacks that this failure was already reported.
  returned: without O(msg)
  type: bool
  sample: true
"""
