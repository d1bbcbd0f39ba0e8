#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: _series
short_description: (internal) Repeat a load test and report on all runs
author: warren.load contributors (@warren-load)
description: Internal.
options:
  kind:
    description: V(ab) compares two programs, V(repeat) runs one several times, and V(qualify) gives one a scorecard.
    type: str
    choices: [ab, repeat, qualify]
    required: true
  base_binary:
    description: The baseline Warren program, as a path or URL.
    type: str
  new_binary:
    description: The Warren program to compare with O(base_binary).
    type: str
  base_sha256:
    description: The SHA-256 of O(base_binary), in the same format as C(warren_load_binary_sha256).
    type: raw
  new_sha256:
    description: The checksum of O(new_binary).
    type: raw
  playbook:
    description: The load test to run, as the name of a playbook of this collection or a path.
    type: str
  runs:
    description: Number of runs of each program.
    type: raw
  threshold:
    description: Percentage by which a measurement must be worse to fail the comparison, as for the module C(compare).
    type: raw
  part:
    description: The parts of V(qualify) to run, or the known defects to test, as a list or separated by commas.
    type: raw
  running:
    description: The results of querying the managers' processes.
    type: list
    elements: dict
    default: []
  check_only:
    description: Whether to only validate the options, without starting a run.
    type: bool
    default: false
"""

EXAMPLES = "\n# Internal.\n"
