#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin of the same name."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _phase
short_description: Run the module of a step with live progress
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Private to role C(load). It can change in any release.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
attributes:
  check_mode:
    description: The step is skipped.
    support: none
options:
  step:
    description: One of the steps that M(warren.load._scenario) returns.
    type: dict
    required: true
  job:
    description: Keep following this job of M(warren.load.await_containers) instead of starting one.
    type: str
"""

EXAMPLES = r"""
- name: Run the step
  warren.load._phase:
    step: "{{ load_step }}"
"""

RETURN = r"""
step:
  description: The id of the step. The other keys are those of its module.
  returned: always
  type: str
  sample: latency
"""
