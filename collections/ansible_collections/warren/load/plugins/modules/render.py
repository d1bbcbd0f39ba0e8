#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: render
short_description: Regenerate the reports of a finished or killed run
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Reads C(results.json) of a run, writes C(report.html), C(report.txt) and C(report.md) beside it, and prints a
    summary. With C(-v), it prints all of C(report.txt).
  - The verdict comes from the stored results. Nothing is measured or judged again.
  - If a run was killed before it wrote its results, the module builds them from the run's journal and samples, which
    must be on the task's host. Such results are marked as incomplete, with the verdict V(error).
  - It also opens the folder of a scorecard, a comparison or a repeated load test.
  - An existing C(junit.xml) is not overwritten, because the file that the run wrote has more information, such as
    unreachable hosts.
  - Runs on the controller and needs no cluster. If the run may have been killed, delegate the task to the generator.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
  - warren.load._results
options:
  run:
    description:
      - The run to report. Give a run id, V(latest), V(previous) (the run before the latest), or the path of its folder
        or C(results.json).
      - For a series, give its id, its path, V(latest-qualify), V(latest-ab) or V(latest-repeat).
    type: str
    default: latest
"""

EXAMPLES = r"""
- name: Regenerate the reports of the latest run
  warren.load.render:

- name: Regenerate the reports of a downloaded run
  warren.load.render:
    run: downloads/20261123-120102-4f1a
"""

RETURN = r"""
results_path:
  description: The folder of the run's results.
  returned: always
  type: str
  sample: /home/me/warren/results/20261123-120102-4f1a
verdict:
  description: The overall verdict.
  returned: always
  type: str
  sample: pass
green:
  description: Whether the results are good enough for the playbook to exit with code 0.
  returned: always
  type: bool
  sample: true
summary:
  description: The overall verdict in a sentence.
  returned: always
  type: str
  sample: "pass: 10 of 10 objectives passed"
files:
  description: What was written, relative to RV(results_path).
  returned: always
  type: list
  elements: str
  sample: [report.txt, report.md, junit.xml, report.html]
"""
