#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation of the action plugin of the same name."""

from __future__ import annotations

DOCUMENTATION = r"""
module: history
short_description: Show load test runs over time, and where they changed
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Groups the runs of a results folder by their conditions, finds the change points of each measurement, and names the
    program that was tested before and after each. A change point does not fail the task.
  - Prints a summary. Writes a page with charts, and the runs as Go benchmark text, OpenMetrics and CSV, to the folder
    C(history) in O(results_dir).
  - Runs on the controller and needs no cluster. The charts need the Python package plotly.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
attributes:
  check_mode:
    description: In check mode it prints its output but writes no files.
    support: full
options:
  results_dir:
    description: >-
      The folder of all results, or that of one A/B test. By default C(results) next to the playbooks in a checkout,
      otherwise in the current directory.
    type: path
"""

EXAMPLES = r"""
- name: Show all runs over time
  warren.load.history:
  register: history

- name: Fail if a measurement got worse
  ansible.builtin.assert:
    that: history.changes | selectattr('worse') | list | length == 0
"""

RETURN = r"""
runs:
  description: The number of runs in the history.
  returned: success
  type: int
  sample: 40
groups:
  description: The groups of like runs. The one with the newest run is the first.
  returned: success
  type: list
  elements: dict
  sample:
    - id: 5f0c1b7e
      runs: 40
      conditions: {scenario: load, scale: small}
changes:
  description:
    - The change points of each group, newest first.
    - C(run) is the first run at the new level, which may also be any run from C(earliest) to C(latest). C(before) and
      C(after) are medians.
  returned: success
  type: list
  elements: dict
  sample:
    - group: 5f0c1b7e
      measurement: api-latency-p50
      run: 20261121-020000-4f1a
      earliest: 20261120-020000-77c0
      latest: 20261121-020000-4f1a
      before: 2.0
      after: 2.3
      unit: ms
      percent: 15.0
      worse: true
      program_before: {name: warren, version: v1.5.0, sha256: 9f86d081884c…}
      program: {name: warren, version: v1.6.0, sha256: 4b91d2f90941…}
unfinished:
  description: The runs that were left out because they errored, were killed or have not ended.
  returned: success
  type: list
  elements: str
  sample: [20261123-120102-4f1a]
unusable:
  description: A sentence for each file that was skipped.
  returned: success
  type: list
  elements: str
  sample: [notes/results.json is not a results document.]
files:
  description: The page and the exports. Empty in check mode.
  returned: success
  type: list
  elements: str
  sample: [/home/me/warren/results/history/history.html, /home/me/warren/results/history/runs.csv]
"""
