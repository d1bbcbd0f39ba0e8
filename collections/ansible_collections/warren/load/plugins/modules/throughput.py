#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Find the highest RPC rate, and measure latency at half that rate."""

from __future__ import annotations

DOCUMENTATION = r"""
module: throughput
short_description: Measure the throughput of the Warren API
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Runs the API Throughput Test of Warren's load testing guide.
  - The test starts with two closed loops, in which each caller waits for a reply before its next call. One loop makes
    O(calls) calls on one connection, O(concurrency) at a time, like the guide's command C(ab -n 1000 -c 10). The other
    makes O(calls_each) sequential calls on each of O(clients) connections, like the shell loop in the guide.
  - The module then runs one or two more loops with a higher concurrency. It stops raising the concurrency when the rate
    no longer increases. Each of those loops lasts 5 s, one period of Warren's scheduler, because a server can briefly
    exceed its sustained rate. The result is the highest sustained rate and its bottleneck.
  - Finally the module sends calls on a fixed schedule at half the highest rate. These calls use one connection and last
    for O(seconds).
  - A closed loop sends fewer calls while the server stalls, so its measured latency hides the stall. This effect is
    known as coordinated omission. The closed loops' times are reported, but objectives judge the response times of the
    scheduled calls.
  - If the scheduled calls exceed one of O(limits), they are repeated for profiling, as in M(warren.load.latency).
  - Failed calls are counted by error message, and excluded from rates and percentiles.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.connection
  - warren.load.run
  - warren.load.calls
  - warren.load._probes
  - warren.load._load.generators
options:
  calls:
    description: Number of calls in the first closed loop.
    type: int
    default: 1000
  concurrency:
    description: Number of concurrent calls in the first closed loop.
    type: int
    default: 10
  clients:
    description: Number of connections in the second closed loop. They all send calls at the same time.
    type: int
    default: 10
  calls_each:
    description: How many calls each of the O(clients) connections makes, one after another.
    type: int
    default: 100
  seconds:
    description: How many seconds to send calls at half of the highest rate.
    type: float
    default: 60.0
"""

EXAMPLES = r"""
- name: Find the highest rate of ListServices calls
  warren.load.throughput:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/runs/20261123-120102-4f1a
    seconds: 120
"""

RETURN = r"""
extends_documentation_fragment:
  - warren.load.calls
  - warren.load.run
measurements:
  description:
    - C(wider) lists the loops with raised concurrency. C(highest_rate) is the highest rate that one of them sustained,
      in answered calls per second.
    - C(limit.of) names the bottleneck, and is C(generator), C(server), C(streams) or C(callers). C(streams) means the
      server's limit on concurrent streams per connection. C(callers) means that more callers might reach a higher rate.
    - C(generator_cpu) is the generator's use of its single CPU, and C(generator_waited) the share of time that the
      generator waited for a CPU.
    - C(planned) is the result of M(warren.load.latency) for the scheduled calls, or null if no call was answered.
      C(probe_services) counts the probe services that were sent.
  returned: always
  type: dict
  sample:
    method: ListServices
    mix: {ListServices: 1}
    manager: manager-1
    reply_bytes: 6322
    ab:
      calls: 1000
      concurrency: 10
      connections: 1
      ok: 1000
      errors: {}
      error_count: 0
      rate: {value: 4312.0, unit: 1/s, low: 4100.0, high: 4500.0, n: 1000}
      service_time: {p99: {value: 5.1, unit: ms, low: 4.8, high: 5.9, n: 1000}}
      generator_cpu: {value: 61.0, unit: "%", low: null, high: null, n: 1}
      generator_waited: {value: 2.0, unit: "%", low: null, high: null, n: 1}
    parallel:
      calls: 1000
      clients: 10
      calls_each: 100
      connections: 10
      ok: 1000
      errors: {}
      error_count: 0
      rate: {value: 4105.0, unit: 1/s, low: 3900.0, high: 4300.0, n: 1000}
      service_time: {p99: {value: 5.4, unit: ms, low: 5.0, high: 6.3, n: 1000}}
    wider:
      - calls: 21450
        concurrency: 40
        connections: 1
        ok: 21450
        rate: {value: 4290.0, unit: 1/s, low: 4080.0, high: 4490.0, n: 21450}
    highest_rate: {value: 4290.0, unit: 1/s, low: 4080.0, high: 4490.0, n: 21450}
    limit: {of: server, because: "40 outstanding calls did not raise the rate, and the generator used 61 % of a CPU"}
    planned:
      calls: 128700
      rate_planned: 2145.0
      response_time: {p99: {value: 2.3, unit: ms, low: 1.9, high: 3.0, n: 1000}}
    duration: 60.5
problems:
  description: Messages about non-fatal problems, such as samples that could not be written.
"""

from ..module_utils.generator.engine.arrivals import KINDS
from ..module_utils.generator.phases import throughput
from ..module_utils.generator.phases.arguments import FLAG
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase(
        "throughput",
        throughput.run,
        throughput.Options,
        changing=("probe_services",),
        arrivals={"choices": list(KINDS)},
        watch_containers=FLAG,
    )


if __name__ == "__main__":
    main()
