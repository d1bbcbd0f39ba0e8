#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Measure the latency of RPCs that are sent on a fixed schedule (open loop)."""

from __future__ import annotations

DOCUMENTATION = r"""
module: latency
short_description: Measure the latency of Warren API calls
version_added: 0.1.0
author: warren.load contributors (@warren-load)
description:
  - Sends calls on a schedule that is fixed in advance, without waiting for replies (open loop). A server stall
    therefore shows in every call that was due during the stall.
  - Send lag is the time from when a call was due until it was sent. Service time is the time from sending the call
    until its reply. Response time is the sum of both.
  - Send lag includes the generator's own delay, reconnecting, and waiting for the server to accept more concurrent
    calls. Replies are timed without being decoded.
  - If the calls or probe services exceed one of O(limits), the calls are sent again for up to 42 s while the managers
    are profiled. Those calls count only in C(rpcs).
  - Failed calls are counted by error message. The times are those of the answered calls, and note how many are missing.
extends_documentation_fragment:
  - warren.load.attributes
  - warren.load.connection
  - warren.load.run
  - warren.load.calls
  - warren.load._probes
  - warren.load._load.generators
options:
  calls:
    description: How many calls are planned.
    type: int
    default: 1000
  rate:
    description: >-
      Calls per second. If O(arrivals) raises the rate over time, this is the final rate. By default the calls are
      spread over 60 s.
    type: float
    default: 16.7
  concurrency:
    description:
      - With V(0), calls are sent on a fixed schedule (open loop). Any other value is the number of callers in a closed
        loop, each of which waits for a reply before its next call. O(rate) and O(arrivals) are then ignored.
      - A closed loop hides stalls, so it reports no response times for objectives to judge. Use a closed loop to find a
        server's highest rate.
    type: int
    default: 0
  beside_faults:
    description:
      - Whether the run injects faults meanwhile. The module then never gives up, reconnects when a fault on its manager
        has ended, and leaves the calls that such a fault can have touched out of its figures. The role C(load) sets
        this option.
    type: bool
    default: false
    version_added: 0.4.0
"""

EXAMPLES = r"""
- name: Measure how long a list of all services takes
  warren.load.latency:
    managers:
      - {name: manager-1, api_address: 10.0.0.1:8080, raft_address: 10.0.0.1:7946}
    run_id: 20261123-120102-4f1a
    work_dir: /var/lib/warren-load/runs/20261123-120102-4f1a
    calls: 3000
    rate: 50
"""

RETURN = r"""
extends_documentation_fragment:
  - warren.load.calls
  - warren.load.run
measurements:
  description:
    - Times are in ms, with 95 % intervals that allow for correlation between consecutive calls. C(effective) is the
      effective sample size.
    - C(methods) has the same figures for each method, and C(method) has the names of all methods that were called.
    - If a call failed, or was not sent because the server had stopped answering, its C(response_time) is recorded as at
      least O(timeout). C(server_time) is a lower bound on the response time, without the generator's delay.
    - C(window) says how many cycles of the server's timers the calls covered.
    - C(stalls) describes periodic stalls. It has their period in seconds, their duration, and how many times slower
      calls were during a stall. It also has the time of the first stall, in seconds after C(started).
    - C(calibration) has the latency of calls to a dummy server on the generator. It also has the share of the
      calibration period in which the generator was stalled. C(warm_up) has the warm-up calls, which are excluded from
      the other figures.
    - If the rate rose, C(rates) has the figures for each method in each of five equal periods of the measurement.
    - C(probes) has the results of the probe services, or null if there were none. If a probe service was never placed,
      the time that the run waited for that service is used as its latency in C(probes.scheduling_latency).
      C(probes.create_rate) is the rate that sequential creates would reach if each took as long as the create of a
      probe service. C(probes.scheduler_period) is estimated from the placement timestamps, and its value is null if
      those timestamps show no regular period.
    - C(replies) says how many replies were checked and how many were wrong, with examples. A call with a wrong reply
      counts as answered.
    - C(answers) records when calls were answered. The report uses that record to compute the server's cost per call.
    - With O(beside_faults), C(excused) counts the calls that were left out, and C(around_faults) has all calls before,
      during and after each fault.
    - With several generators, C(generators) has the calls, response times, audit and clock offset of each generator.
  returned: always
  type: dict
  sample:
    method: ListServices
    mix: {ListServices: 1}
    manager: manager-1
    calls: 1000
    ok: 1000
    errors: {}
    error_count: 0
    unsent: 0
    withheld: 0
    rate_planned: 16.7
    rate_achieved: 16.7
    arrivals: poisson
    seed: 2318905447
    window: {seconds: 59.9, needed: 60.0, enough: true, sees: over 59.9 s}
    stalls: {period: 15.0, length: 0.4, first: 3.2, slower: 31.0, seen: 4, cycles: 4}
    concurrency: 0
    send_lag: {p99: {value: 0.4, unit: ms, low: 0.3, high: 0.7, n: 1000}}
    service_time: {p99: {value: 2.1, unit: ms, low: 1.8, high: 2.9, n: 1000}}
    response_time: {p99: {value: 2.3, unit: ms, low: 1.9, high: 3.0, n: 1000}}
    server_time: {p99: {value: 2.1, unit: ms, low: 1.8, high: 2.9, n: 1000}}
    reply_bytes: 6322
    duration: 59.9
    calibration:
      calls: 400
      rate: 200.0
      reply_bytes: 6322
      error_count: 0
      response_time: {p99: {value: 0.6, unit: ms, low: 0.4, high: 1.1, n: 400}}
      stalled: {value: 0.1, unit: "%", low: null, high: null, n: 1}
      stall_max: {value: 1.9, unit: ms, low: null, high: null, n: 1}
    warm_up:
      seconds: 2.0
      calls: 33
      error_count: 0
      service_time: {p99: {value: 5.1, unit: ms, low: null, high: null, n: 33}}
    probes:
      sent: 20
      created: 20
      failed: 0
      errors: {}
      unplaced: 0
      create_time: {p50: {value: 3.1, unit: ms, low: 2.7, high: 3.9, n: 20}}
      create_rate: {value: 290, unit: 1/s, low: 240, high: 350, n: 20}
      scheduling_latency: {p99: {value: 4.8, unit: s, low: 4.0, high: 5.8, n: 20}}
      scheduler_period: {value: 5.0, unit: s, low: 4.99, high: 5.01, n: 20}
    rates: []
    methods:
      - method: ListServices
        write: false
        calls: 1000
        ok: 1000
        errors: {}
        error_count: 0
        service_time: {p99: {value: 2.1, unit: ms, low: 1.8, high: 2.9, n: 1000}}
        response_time: {p99: {value: 2.3, unit: ms, low: 1.9, high: 3.0, n: 1000}}
"""

from ..module_utils.generator.engine.arrivals import KINDS
from ..module_utils.generator.phases import latency
from ..module_utils.generator.phases.arguments import FLAG
from ..module_utils.generator.phases.runner import run_phase


def main() -> None:
    run_phase(
        "latency",
        latency.run,
        latency.Options,
        changing=("probes",),
        arrivals={"choices": list(KINDS)},
        watch_containers=FLAG,
    )


if __name__ == "__main__":
    main()
