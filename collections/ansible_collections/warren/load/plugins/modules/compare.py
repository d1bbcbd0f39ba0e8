#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation of the action plugin of the same name."""

from __future__ import annotations

DOCUMENTATION = r"""
module: compare
short_description: Compare two load test runs
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Prints the values, changes and verdicts of two runs, and the differences in settings and environment that make them
    incomparable. Also writes this as Markdown to the folder of O(new).
  - There is no significance test. With one run on each side, a change may be due to chance.
  - Runs on the controller, with Python's standard library alone, and needs no cluster.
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
    type: str
    default: previous
  new:
    description: The run to compare with the baseline, given like O(base).
    type: str
    default: latest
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
  returned: always
  type: str
  sample: Both runs tested the same program.
path:
  description: The Markdown file.
  returned: always
  type: str
  sample: /home/me/warren/results/20261124-120102-77c0/compare-20261123-120102-4f1a.md
rows:
  description: The rows of the table, as text.
  returned: always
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
