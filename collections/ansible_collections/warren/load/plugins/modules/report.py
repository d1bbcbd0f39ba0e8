#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Documentation only. The action plugin of the same name implements this module."""

from __future__ import annotations

DOCUMENTATION = r"""
module: report
short_description: Write the results of a load test and print a summary
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Writes C(results.json) (schema in C(docs/results.schema.json)), C(report.html), C(report.txt) and C(report.md) (for
    a pull request comment) to the run's results folder.
  - Fetches the samples and the journal from the generator, points the link C(latest) at the folder, and prints a
    summary. With C(-v), prints all of C(report.txt).
  - Also writes C(junit.xml), unless the callback P(warren.load.junit#callback) is enabled.
  - Secrets are masked in all files. Masking covers variables whose names suggest a secret, such as C(ansible_password),
    and anything that looks like a join token, a private key or a password.
  - Results larger than 1 MB are truncated. Both C(results.json) and a finding in the report say what was removed.
  - Runs on the controller. The generator is contacted only to fetch files.
  - A failed objective does not fail the task; check RV(green).
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.controller
options:
  results_dir:
    description: The top-level results folder. This run's results go to a subfolder named after its id.
    type: path
    required: true
  marks:
    description: Caveats on the results, such as V(simulator). See the option of the same name in M(warren.load.judge).
    type: list
    elements: str
    choices: [simulator, hollow, shared-host]
    default: []
  run:
    description:
      - A description of the run. The key V(id) is required. Known keys are V(id), V(cluster), V(scale), V(services),
        V(replicas), V(image), V(dialect), V(started) and V(finished) (ISO 8601, or seconds since 1970), V(fail_at),
        V(seed), V(keep), V(profiling), V(scenario). Other keys are stored unchanged.
    type: dict
    required: true
  measurements:
    description: The measurements of the run, with one key for each phase.
    type: dict
    default: {}
  audit:
    description: The generator's check of its own delay.
    type: dict
    default: {}
  judgement:
    description: What M(warren.load.judge) returned. If this option is omitted, the run counts as not judged.
    type: dict
    default: {}
  environment:
    description:
      - The tested program and its hosts.
      - V(program) has the keys V(name), V(sha256), V(version) and V(simulator), which says whether the program is the
        simulator. V(hosts) lists the hosts as M(warren.load.host_info) returns them.
    type: dict
    default: {}
  phases:
    description:
      - A list that says how each phase ended. Each entry has the keys V(name), V(status), V(duration) in seconds, and
        V(error). The status is V(ok), V(failed) or V(skipped).
    type: list
    elements: dict
    default: []
  plan:
    description: The plan of the run, as C(results.json) stores it under C(plan).
    type: dict
    default: {}
  findings:
    description: Extra findings as text, for example from preflight.
    type: list
    elements: str
    default: []
  records:
    description: The result of each step, by step name. Each result is written to C(steps/NAME.json).
    type: dict
    default: {}
  work_dir:
    description: >-
      The run's folder on the generator, from which samples and the journal are fetched. If it is omitted, nothing is
      fetched.
    type: str
  _lives:
    description: Private to the collection. What the samplers saw of the containers' lives, for the histories of misses.
    type: list
    elements: dict
    version_added: 0.11.0
  _verdict:
    description: Private to the collection. The C(judgement) of C(results.json), if the caller has reached it.
    type: dict
    version_added: 0.11.0
  _print:
    description:
      - Private to the collection. If false, the summary is returned instead of printed.
    type: bool
    default: true
    version_added: 0.5.0
"""

EXAMPLES = r"""
- name: Judge a measurement against an objective
  warren.load.judge:
    measurements:
      create: {failed: 0}
    objectives:
      - id: failed-creations
        sentence: Every service is created.
        source: our service level
        statistic: count
        path: create.failed
        unit: creations
        direction: equal
        limits: {target: 0}
    scale: small
    marks: [simulator, hollow]
  register: judgement

- name: Write the results and print a summary
  warren.load.report:
    run: {id: 20261123-120102-4f1a, scale: small, services: 50, replicas: 3}
    measurements:
      create: {failed: 0}
    judgement: "{{ judgement }}"
    results_dir: results
    marks: [simulator, hollow]
"""

RETURN = r"""
results_path:
  description: The folder of this run's results.
  returned: always
  type: str
  sample: /home/me/warren/results/20261123-120102-4f1a
verdict:
  description: The overall verdict. It is V(error) if a phase failed and no objective was missed.
  returned: always
  type: str
  sample: pass
green:
  description: >-
    Whether the results are good enough for the playbook to exit with code 0. The value is also V(false) if a phase
    failed.
  returned: always
  type: bool
  sample: true
summary:
  description: The overall verdict in a sentence. Use it as the message of the task that fails the run.
  returned: always
  type: str
  sample: "fail: Manager memory is 612 MB, but should be below 512 MB"
findings:
  description: The findings of the run, most serious first.
  returned: always
  type: list
  elements: str
  sample: ["150 of 150 containers were placed on one of 2 nodes."]
files:
  description: What was written or fetched, relative to RV(results_path).
  returned: always
  type: list
  elements: str
  sample: [results.json, report.txt, report.md, junit.xml, report.html, samples/latency-samples.csv.gz]
"""
