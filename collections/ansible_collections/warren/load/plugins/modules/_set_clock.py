#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _set_clock
short_description: Give a Lima VM that hosts_up created the controller's time
version_added: 0.7.0
author: warren.load contributors (@warren-load)
description:
  - Private to the collection. It can change in any release.
  - Lima does not synchronize the clock of a VM in plain mode, so it lags after the controller has slept.
  - Leaves any host alone that lacks the file with which the role C(lima_hosts) marks its VMs.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
attributes:
  check_mode:
    description: Only measures the clock.
    support: full
"""

EXAMPLES = r"""
- name: Correct the clock
  warren.load._set_clock:
"""

RETURN = r"""
step:
  description: The seconds by which the clock was moved forward.
  returned: changed
  type: float
  sample: 600.2
"""
