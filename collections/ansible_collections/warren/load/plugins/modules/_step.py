#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin of the same name."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _step
short_description: Begin, record or end a step
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Private to role C(load). It can change in any release.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
attributes:
  check_mode:
    description: Role C(load) runs no steps in check mode.
    support: none
options:
  state:
    description:
      - V(begun) decides whether the step runs. A step with C(beside) first waits until the step that it names has
        begun.
      - V(recorded) turns O(measurements) into the result of a step with a task file.
      - V(ended) waits for the steps that run beside this one.
      - V(closed) tells the other hosts that this host has finished its steps.
      - V(awaited) waits until every host has finished its steps or timed out.
    type: str
    required: true
    choices: [begun, recorded, ended, closed, awaited]
  step:
    description: One of the steps that M(warren.load._scenario) returns.
    type: dict
  measurements:
    description: What the task file has set in C(load_step_measurements).
    type: raw
"""

EXAMPLES = r"""
- name: Begin the step
  warren.load._step:
    state: begun
    step: "{{ load_step }}"
  register: load_step_begun
"""

RETURN = r"""
runs:
  description: Whether to run the step. False after a failure.
  returned: with O(state=begun)
  type: bool
  sample: true
measurements:
  description: The checked measurements, with the step's C(duration) in seconds.
  returned: with O(state=recorded)
  type: dict
  sample: {duration: 2.1, size: 12.5}
"""
