#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: compare
short_description: Compare two runs or two sets of runs
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Prints the measurements of two runs side by side, with their changes. Also lists any differences in settings and
    environment that prevent a fair comparison. The same comparison is written as Markdown to the folder of O(new).
  - With one run on each side, any change may be due to chance, so there is no verdict unless you give O(threshold).
  - With several runs on a side, the module tests each measurement for a significant change and returns a verdict. It
    writes text, Markdown, HTML and JUnit reports to a subfolder of a run's results folder. That run is the last of the
    runs in O(new).
  - The task succeeds whatever the verdict is, so check RV(green).
  - Runs on the controller and needs no cluster.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
  - warren.load._results
options:
  base:
    description:
      - The baseline run. Give a run id, V(latest), V(previous) (the run before the latest), or the path of its folder
        or C(results.json).
      - To give several runs, separate them with commas, or give a folder of runs, such as the results folder of the
        playbook C(repeat).
    type: str
    default: previous
  new:
    description: The run or runs to compare with the baseline. It takes the same values as O(base).
    type: str
    default: latest
  threshold:
    description: >-
      Percentage by which a measurement must be worse to fail the comparison. The default is 5. A value such as
      V(5,delete-p50:20) gives single measurements a tolerance of their own, by their ids in RV(changes). If you set
      this option and each side has only one run, the comparison fails with the verdict V(not enough runs).
    type: raw
"""

EXAMPLES = r"""
- name: Compare the latest run with the one before
  warren.load.compare:

- name: Compare two runs
  warren.load.compare:
    base: 20261123-120102-4f1a
    new: 20261124-120102-77c0

- name: Compare two sets of runs
  warren.load.compare:
    base: downloads/main
    new: downloads/branch
    threshold: 10
"""

RETURN = r"""
comparable:
  description: Whether the runs have the same settings and environment. The tested program may differ.
  returned: always
  type: bool
  sample: true
differences:
  description: One message for each difference between the runs, other than the tested program.
  returned: always
  type: list
  elements: str
  sample: ["Not the same scale: small, now medium."]
program:
  description: A sentence that says whether both runs tested the same program.
  returned: for two runs
  type: str
  sample: Both runs tested the same program.
path:
  description: The path of the Markdown report.
  returned: always
  type: str
  sample: /home/me/warren/results/20261124-120102-77c0/compare-20261123-120102-4f1a.md
verdict:
  description: >-
    The verdict of the comparison. One of V(slower), V(faster), V(no change), V(not enough runs), V(fails) or V(error).
  returned: for sets of runs
  type: str
  sample: slower
green:
  description: Whether the new runs pass the comparison.
  returned: for sets of runs
  type: bool
  sample: false
summary:
  description: The reason for the verdict.
  returned: for sets of runs
  type: str
  sample: "API latency p50 +49 %: beyond the threshold of 5 %."
changes:
  description: >-
    One entry for each measurement, with its verdict, its change in percent, the confidence interval of that change, and
    the value of each run. If values can be zero or negative, the entry has a C(difference) instead of percentages.
  returned: for sets of runs
  type: list
  elements: dict
  sample:
    - {id: api-latency-p50, label: API latency p50, unit: ms, verdict: slower, percent: 49.2, low: 40.1, high: 58.9,
       more_runs: null, base: [1.02, 1.0, 1.01], new: [1.5, 1.49, 1.53]}
rows:
  description: The rows of the printed comparison table, as text.
  returned: for two runs
  type: list
  elements: dict
  sample:
    - label: Manager memory
      base: 59.1 MB
      new: 60.7 MB
      change: "+1.6"
      percent: "+2.71 %"
      verdicts: ✓ → ✓
"""
