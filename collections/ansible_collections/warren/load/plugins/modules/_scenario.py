#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Documentation of the action plugin of the same name."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _scenario
short_description: Read and check the scenario of a run
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Private to role C(load). It can change in any release.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.read_only
  - warren.load.attributes.controller
"""

EXAMPLES = r"""
- name: Check the scenario
  warren.load._scenario:
  register: load_checked
"""

RETURN = r"""
scenario:
  description: The scenario's name, objectives and steps. A repeated step is listed once for each round.
  returned: success
  type: dict
  sample: {name: load, judge_as: load, steps: [{key: create, id: create, phase: create}], objectives: []}
settings:
  description: The settings that differ from their defaults, for C(run.settings) of the results.
  returned: success
  type: dict
  sample: {latency_seconds: 15.0, http_address@manager-1: "127.0.0.1:9091"}
digests:
  description: The SHA-256 of the services, scenario and objectives files, for C(run.digests) of the results.
  returned: success
  type: dict
  sample: {}
"""
