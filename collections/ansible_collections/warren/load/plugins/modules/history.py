#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: history
short_description: Chart load test results over time and find change points
version_added: 0.2.0
author: warren.load contributors (@warren-load)
description:
  - Reads the runs in a results folder, and groups them by scenario, scale, settings and hosts. In each group, the
    module finds change points, which are lasting changes in a measurement.
  - The output names the Warren program that was tested before and after each change point. It begins with the state
    of the newest runs, which fails the task only if O(gate) is set.
  - Prints a summary. Writes an HTML page with charts to the folder C(history) in O(results_dir), and exports the runs
    there as Go benchmark text, OpenMetrics and CSV.
  - Runs on the controller and needs no cluster. The charts need the Python package plotly.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
options:
  results_dir:
    description: >-
      The top-level results folder, or the results folder of one A/B comparison. Defaults to C(results) in the root of
      the checkout. If the collection is installed outside a checkout, the default is C(results) in the current
      directory.
    type: path
  gate:
    description: >-
      Whether to fail if the newest run of a load test did not pass, broke off, shows a regression, or has lost its
      baseline. The files are written either way.
    type: bool
    default: false
  accept:
    description: >-
      The id of a run, or V(latest). Its level becomes the baseline, so earlier regressions no longer fail the gate, nor
      does a change of settings or hosts. The empty file C(accepted) in the run's folder records this.
    type: str
    version_added: 0.4.0
"""

EXAMPLES = r"""
- name: Show all runs over time
  warren.load.history:
  register: history

- name: Fail if the newest runs failed or got worse
  warren.load.history:
    gate: true
"""

RETURN = r"""
green:
  description: Whether the newest runs passed and show no regression.
  returned: success
  type: bool
  sample: false
summary:
  description: The state of the newest runs.
  returned: success
  type: str
  sample: API latency p50 is 180 ms, and was 1.8 ms before run 20261121-020000-0014.
runs:
  description: The number of runs in the history.
  returned: success
  type: int
  sample: 40
groups:
  description: The groups of comparable runs. The group with the newest run comes first.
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
    - C(run) is the best estimate of the first run after the change. Because of noise, the change may have come at any
      run from C(earliest) to C(latest).
    - C(before) and C(after) are the medians of the measurement before and after the change. C(percent) is null
      if the measurement was zero before, or is a slope.
    - C(worse) is always false for C(send-lag-p50), because that measurement describes the load generator and not
      Warren.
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
  description: One message for each results file that was skipped, with the reason.
  returned: success
  type: list
  elements: str
  sample: [notes/results.json is not a results document.]
files:
  description: The paths of the HTML page and the exported files. Empty in check mode.
  returned: success
  type: list
  elements: str
  sample: [/home/me/warren/results/history/history.html, /home/me/warren/results/history/runs.csv]
"""
