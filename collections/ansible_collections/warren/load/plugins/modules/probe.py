#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Record when a cluster accepts writes and reads, and which manager is the leader."""

from __future__ import annotations

DOCUMENTATION = r"""
module: probe
short_description: Measure read and write outages during a fault
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Sends every manager O(rate) writes, reads and leader lookups per second, on schedule and without waiting for
    replies. Each write deletes a secret that does not exist. Such a write costs one Raft commit and changes nothing.
  - A write outage is a period in which no manager acknowledges a write. A read outage is a period in which a particular
    manager answers no reads. The measurement C(resolution) gives the precision of both kinds of outage.
  - A connection that does not answer is reopened ten times a second.
  - Ends after O(seconds), or as soon as there is a file C(probe-end) in O(work_dir).
  - To run this module concurrently with another, give it its own O(work_dir).
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.connection
  - warren.load.run
options:
  seconds:
    description: How long to poll, in seconds.
    type: float
    required: true
  rate:
    description: >-
      How many polls of each kind (write, read and leader lookup) each manager receives per second. The minimum is 10.
    type: float
    default: 20.0
  timeout:
    description: Timeout of a poll in seconds.
    type: float
    default: 1.0
  least_outage:
    description: The shortest gap between answers that counts as an outage, in seconds.
    type: float
    default: 0.2
  shares_host_with:
    description: >-
      Names of the other programs that run on the generator's host. They are reported as possible causes if the
      generator sends calls late.
    type: list
    elements: str
    default: []
  _fault_markers:
    description:
      - Private to the collection. The folder with the markers of a fault on a manager. Around that fault, the module
        creates and deletes services without replicas. At the end, it checks and removes them.
    type: path
    version_added: 0.7.0
  _fault_after:
    description: Private to the collection. The seconds from the start of the load until that fault is due.
    type: float
    default: 0
    version_added: 0.7.0
  _creates_only:
    description: Private to the collection. Whether to send no deletes around that fault.
    type: bool
    default: false
    version_added: 0.8.0
"""

EXAMPLES = r"""
- name: Measure read and write outages for a minute
  warren.load.probe:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
      - {name: manager-2, api_address: 10.0.0.2:8080, raft_address: 10.0.0.2:7946}
      - {name: manager-3, api_address: 10.0.0.3:8080, raft_address: 10.0.0.3:7946}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/runs/20261123-120102-4f1a/probe
    seconds: 60
"""

RETURN = r"""
extends_documentation_fragment:
  - warren.load.calls
  - warren.load.run
measurements:
  description:
    - Times are Unix times by the generator's clock.
    - C(resolution) is the longest gap between two polls of one kind to one manager. Each outage has the key C(within),
      which is its precision in seconds. The precision is the longest gap between polls around the outage.
    - C(longest_outage) runs from the last answer before the outage to the first answer after it. The lower bound of
      C(longest_outage) is that duration minus twice the precision.
    - Periods in which the generator sent nothing are not outages. If an outage was still going on when the phase ended,
      it has no C(end), and C(recovered) is false.
    - C(terms) says which manager acknowledged writes in which period. C(views) says when each manager first reported a
      new leader.
  returned: always
  type: dict
  sample:
    started: 1763900000.02
    ended: 1763900060.01
    duration: 59.99
    rate: 20.0
    least_outage: 0.2
    resolution: {value: 51.2, unit: ms, low: null, high: null, n: 10800}
    unsent: 0
    writes:
      probes: 3600
      acknowledged: 1181
      errors: {"DeleteSecret: no leader elected yet (UNKNOWN)": 38}
      outages: [{start: 1763900030.11, end: 1763900031.13, seconds: 1.02, within: 0.05}]
      outage_count: 1
      longest_outage: {value: 1.02, unit: s, low: 0.92, high: 1.02, n: 1}
      recovered: true
    managers:
      - name: manager-1
        probes: 1200
        answered: 600
        errors: {"ListNodes: connection refused (UNAVAILABLE)": 600}
        writes_acknowledged: 598
        service_time: {p99: {value: 3.1, unit: ms, low: 2.8, high: 3.9, n: 600}}
        outages: [{start: 1763900030.1, end: null, seconds: 29.9, within: 0.05}]
        outage_count: 1
        longest_outage: {value: 29.9, unit: s, low: 29.8, high: 29.9, n: 1}
        recovered: false
    terms:
      - {leader: manager-1, start: 1763900000.05, end: 1763900030.11}
      - {leader: manager-2, start: 1763900031.13, end: 1763900059.98}
    views:
      - {time: 1763900030.94, manager: manager-2, leader: manager-2}
problems:
  description: Messages about non-fatal problems, such as a manager that did not answer at the start.
"""

from ..module_utils.generator.phases.arguments import PATH
from ..module_utils.generator.phases.faults import probe
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase("probe", probe.run, probe.Options, _fault_markers=PATH)


if __name__ == "__main__":
    main()
