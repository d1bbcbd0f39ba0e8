#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Judge the measurements of a run against its objectives."""

from __future__ import annotations

DOCUMENTATION = r"""
module: judge
short_description: Judge the measurements of a load test against its objectives
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Gives every objective a level and a verdict, and gives the run an overall verdict.
  - The levels are V(target), V(acceptable), V(missed) and V(critical). The verdicts are V(pass), V(fail),
    V(inconclusive), V(invalid) and V(not judged).
  - The level says where the measured value lies relative to the objective's limits. A value that is worse than
    acceptable but not yet critical is V(missed).
  - To reach the verdict, the module compares the confidence interval of the value with one limit. That limit is the
    boundary between the level in O(fail_at) and the next better level. The objective passes if the whole interval is
    within that limit, fails if the whole interval is beyond it, and is V(inconclusive) otherwise.
  - An objective is V(invalid) if subtracting the generator's own possible delay would change its verdict, or if less
    load was sent than planned. If the value still misses its limit after that delay is subtracted, the objective fails,
    no matter how busy the generator was.
  - An objective is also V(invalid) if a time or rate misses its limit only because a manager waited for a CPU that
    other programs used. The key C(starved) of a measurement is the share of the measured value that could be due to
    this wait for a CPU. Calls that Warren refused always count as failures.
  - If managers or hollow workers were short of CPU during a phase, the phase has the measurement C(cpu_shortage). If
    such a phase did not finish its work, the objectives that depend on the unfinished work are V(invalid). Calls that
    timed out are V(invalid) only if answered calls were slow too.
  - The module measures nothing and sends nothing. A failed objective does not fail the task; check RV(green).
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.attributes.reaching
requirements:
  - jmespath
attributes:
  check_mode:
    description: Can run in check mode.
    support: full
options:
  measurements:
    description:
      - The measurements of the run, with one key for each phase (V(create), V(await), V(latency), V(resources),
        V(cleanup)).
      - If this option is omitted, the module only validates O(objectives).
    type: dict
  audit:
    description:
      - The generator's check of its own delay, as M(warren.load.latency) returns it. For several generators, give a
        dictionary with one entry for each.
      - V(offered=false) means that less load was sent than planned, so no objective that is based on those calls can
        pass.
      - V(valid=false) means that the generator was too slow, so an objective that is based on the generator's timings
        cannot fail. The exception is an objective whose C(best) value, which excludes the generator's delay, also
        misses the limit.
      - C(managers.disturbed) is the share of time in which a manager waited for a CPU that other programs used.
    type: dict
    default: {}
  objectives:
    description:
      - The objectives to judge, in the format of C(roles/load/files/objectives.yml). The task fails for an unknown key,
        unit or measurement path, an invalid expression, or limits in the wrong order.
    type: list
    elements: dict
    required: true
  changes:
    description:
      - Overrides for O(objectives), matched by C(id). An override needs only the keys that change. Each limit in an
        override replaces only the matching limit of the objective. A limit that is given without a scale applies to all
        scales, except those for which the override has a separate limit.
      - C(disabled=true) switches an objective off, and it is reported as not judged. A new C(id) adds an objective. The
        run is not green if an added objective cannot be judged.
    type: raw
  scale:
    description: The scale of the run. Limits can differ by scale.
    type: str
    choices: [small, medium, large, massive, custom]
    default: custom
  scenario:
    description: The scenario of the run. An objective with C(scenarios) is judged only in the scenarios that it lists.
    type: str
    choices: [load, api-throughput, scheduler-burst, leader-loss, worker-loss, soak, leak-detection, capacity]
    default: load
  steps:
    description: >-
      The steps in C(measurements.steps), from role C(load). An objective is judged separately for each step whose
      measurements it uses.
    type: list
    elements: dict
    default: []
  absent:
    description: >-
      Keys of O(measurements) that no step provides. An objective is skipped if it uses one of these keys and also has a
      list of C(scenarios).
    type: list
    elements: str
    default: []
  fail_at:
    description:
      - An objective fails at this level and at any worse level. An objective without a critical limit always fails when
        it is missed.
    type: str
    choices: [acceptable, missed, critical]
    default: missed
  marks:
    description:
      - Caveats on the results. V(simulator) means that the managers are simulated, V(hollow) that the workers run no
        containers, and V(shared-host) that the generator shared a host with the cluster.
      - Each judgement lists the marks that affect it.
    type: list
    elements: str
    choices: [simulator, hollow, shared-host]
    default: []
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

- name: Fail if the objective was missed
  ansible.builtin.assert:
    that: judgement.green
    fail_msg: "{{ judgement.summary }}"

- name: Validate an objective and an override, without judging
  warren.load.judge:
    objectives:
      - id: api-latency-p99
        sentence: Calls are fast.
        source: our service level
        statistic: p99
        path: latency.response_time.p99
        unit: ms
        direction: below
        limits: {target: 200, acceptable: 500}
    changes:
      - id: api-latency-p99
        limits: {target: 100}
"""

RETURN = r"""
judgements:
  description: One judgement for each objective, in the order of O(objectives).
  returned: when O(measurements) is given
  type: list
  elements: dict
  sample:
    - id: manager-memory
      label: Manager memory
      sentence: The resident memory of every manager stays low.
      source: "load testing guide, Performance Targets: Manager Memory"
      statistic: max
      direction: below
      inclusive: false
      value: 184.0
      unit: MB
      low: null
      high: null
      n: null
      effective: null
      at_least: false
      shown: 184 MB (1 of 1 managers, all of the load)
      by: point
      failing: false
      level: target
      verdict: pass
      limit: 512.0
      limits: {target: 256.0, acceptable: 512.0, critical: 512.0}
      marks: [simulator]
      note: ""
      advice: []
verdict:
  description:
    - The overall verdict.
    - It is V(pass) only if at least one objective passed and every other one passed or was not judged.
    - It is V(not judged) if a required objective has no evidence. An objective is required if its key C(required) is
      true, or if its expression C(promised) is true for this run.
  returned: when O(measurements) is given
  type: str
  sample: pass
green:
  description: Whether the results are good enough for the playbook to exit with code 0.
  returned: when O(measurements) is given
  type: bool
  sample: true
counts:
  description: How many objectives got each verdict.
  returned: when O(measurements) is given
  type: dict
  sample: {pass: 10, fail: 0, inconclusive: 0, invalid: 0, not judged: 3}
summary:
  description: The overall verdict in a sentence.
  returned: always
  type: str
  sample: "pass: 10 of 10 objectives passed"
"""

import typing as t

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.generator.libraries import lacking
from ..module_utils.judge.judging import judge
from ..module_utils.judge.limits import FAIL_AT
from ..module_utils.judge.merging import merge, select
from ..module_utils.judge.rows import MARKS, SCALES, SCENARIOS, ObjectiveError
from ..module_utils.records import defaults

try:
    import jmespath
except ImportError:
    jmespath = None


def main() -> None:
    """Validate the objectives and, if measurements are given, judge the run against them."""
    module = AnsibleModule(
        argument_spec={
            "measurements": {"type": "dict"},
            "audit": {"type": "dict", "default": {}},
            "objectives": {"type": "list", "elements": "dict", "required": True},
            "changes": {"type": "raw"},
            "scale": {"type": "str", "choices": list(SCALES), "default": "custom"},
            "scenario": {"type": "str", "choices": list(SCENARIOS), "default": "load"},
            "steps": {"type": "list", "elements": "dict", "default": []},
            "absent": {"type": "list", "elements": "str", "default": []},
            "fail_at": {"type": "str", "choices": list(FAIL_AT), "default": defaults.FAIL_AT},
            "marks": {"type": "list", "elements": "str", "choices": list(MARKS), "default": []},
        },
        supports_check_mode=True,
    )
    if jmespath is None:
        module.fail_json(msg=lacking("jmespath"))
    try:
        module.exit_json(changed=False, **_judge_or_validate(module.params))
    except ObjectiveError as error:
        module.fail_json(msg=str(error))


def _judge_or_validate(options: dict[str, t.Any]) -> t.Mapping[str, object]:
    rows, changes = options["objectives"], options["changes"]
    applicable = select(rows, changes, options["scenario"], options["steps"], options["absent"])
    if options["measurements"] is None:
        return {"summary": f"{len(merge(rows, changes))} objectives are well formed"}
    return judge(
        options["measurements"],
        options["audit"],
        applicable,
        scale=options["scale"],
        scenario=options["scenario"],
        fail_at=options["fail_at"],
        marks=options["marks"],
        steps=options["steps"],
    )


if __name__ == "__main__":
    main()
