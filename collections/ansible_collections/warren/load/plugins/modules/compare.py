#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation of the action plugin of the same name."""

from __future__ import annotations

DOCUMENTATION = r"""
module: compare
short_description: Compare two runs or two sets of runs
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Prints the values, changes and verdicts of two runs, and the differences in settings and environment that make them
    incomparable. Also writes this as Markdown to the folder of O(new).
  - With one run on each side, any change may be chance, and there is no verdict.
  - With several runs on a side, it tests each measurement for a change and returns a verdict. It writes text,
    Markdown, HTML and JUnit reports to a folder in the last run of O(new).
  - The task succeeds whatever the verdict is, so check RV(green).
  - Runs on the controller and needs no cluster.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
attributes:
  check_mode:
    description: In check mode it prints its output but writes no files.
    support: full
options:
  base:
    description:
      - The baseline run. Give its id, V(latest), V(previous) (the run before the latest), or the path of its folder or
        C(results.json).
      - For a set of runs, separate them by commas, or give a folder of runs, such as that of playbook C(repeat).
    type: str
    default: previous
  new:
    description: The run or runs to compare with the baseline, given like O(base).
    type: str
    default: latest
  threshold:
    description: Percentage by which a measurement must be worse to fail a comparison of sets. By default 5.
    type: raw
  results_dir:
    description: >-
      The folder of all results. By default C(results) next to the playbooks in a checkout, otherwise in the current
      directory.
    type: path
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
  description: Whether the runs differ in nothing but the tested program.
  returned: always
  type: bool
  sample: true
differences:
  description: One message for each other difference.
  returned: always
  type: list
  elements: str
  sample: ["Not the same scale: small, now medium."]
program:
  description: Whether both ran the same program.
  returned: for two runs
  type: str
  sample: Both runs tested the same program.
path:
  description: The Markdown file.
  returned: always
  type: str
  sample: /home/me/warren/results/20261124-120102-77c0/compare-20261123-120102-4f1a.md
verdict:
  description: V(slower), V(faster), V(no change), V(not enough runs), V(fails) or V(error).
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
  description: For each measurement its verdict, its change in percent with an interval, and the value of each run.
  returned: for sets of runs
  type: list
  elements: dict
  sample:
    - {id: api-latency-p50, label: API latency p50, unit: ms, verdict: slower, percent: 49.2, low: 40.1, high: 58.9,
       more_runs: null, base: [1.02, 1.0, 1.01], new: [1.5, 1.49, 1.53]}
rows:
  description: The rows of the table, as text.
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
