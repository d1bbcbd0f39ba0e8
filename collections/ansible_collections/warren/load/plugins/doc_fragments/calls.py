# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations


class ModuleDocFragment:
    """Documentation of the options shared by the modules that send API calls and measure their latency."""

    DOCUMENTATION = r"""
options:
  methods:
    description:
      - The RPCs to call, by their names in Warren v1.1 and later. A weight after the name, as in V(ListServices:8),
        sets the RPC's share of the calls. The default weight is 1. The order of the calls is random, based on O(seed).
      - The reads are V(GetClusterInfo), V(GetService), V(ListContainers), V(ListNodes), V(ListSecrets),
        V(ListServices) and V(ListVolumes).
      - The writes are V(UpdateService) and V(DeleteSecret). V(UpdateService) sets the replica count of one of the run's
        services to its current value, and V(DeleteSecret) names a secret that does not exist. Each write costs one Raft
        commit and changes nothing.
    type: list
    elements: str
    default: [ListServices]
  arrivals:
    description:
      - V(poisson) sends calls at random times, like independent users. V(constant) spaces them evenly.
      - V(ramp) raises the rate steadily, and V(steps) raises it in five steps. Both start near 0 and end at the planned
        rate. C(latency.rates) has the latency at each rate. No objective judges that latency, because the limits assume
        a constant rate.
    type: str
    choices: [poisson, constant, ramp, steps]
    default: poisson
  seed:
    description:
      - The random seed. The same seed gives the same arrival times.
      - By default it is derived from the run id, so it differs between runs.
    type: int
  window:
    description:
      - How many seconds a measurement must last to cover four cycles of the server's periodic work.
      - If the measurement is shorter, a p99 objective can fail but cannot pass.
    type: float
    default: 60.0
  clock_factor:
    description: Speed-up factor of the simulator's timers.
    type: float
    default: 1.0
  calibration:
    description:
      - For how many seconds to call a dummy server on the generator before the measurement. The latency of those calls
        shows the generator's own overhead.
      - V(0) skips the calibration.
    type: float
    default: 0.0
  warm_up:
    description: Seconds of warm-up calls before the measurement. They are excluded from the results.
    type: float
    default: 0.0
  outstanding:
    description:
      - Maximum number of scheduled calls in flight. Calls beyond that are counted as unsent, and are not sent later.
    type: int
    default: 1000
  timeout:
    description: Timeout of a call in seconds.
    type: float
    default: 10.0
  give_up:
    description:
      - Whether to stop sending once a fifth of the planned calls have failed or timed out. The remaining calls could
        not change the highest percentiles.
    type: bool
    default: true
  manager:
    description: The name of the manager to send the calls to. By default the leader.
    type: str
  shares_host_with:
    description: >-
      Names of the other programs that run on the generator's host. They are reported as possible causes if the
      generator sends calls late.
    type: list
    elements: str
    default: []
  watch_containers:
    description:
      - Whether to poll the run's container records during the measurement, at most every 5 s.
      - Changes are written to the journal. The cost of polling is returned in C(audit.records).
    type: bool
    default: false
"""

    RETURN = r"""
audit:
  description: Whether the generator sent its calls on time, and the likely causes if it did not.
  returned: always
  type: dict
  sample: {generator: {valid: true, reasons: [], send_lag_p99_ms: 0.4, run_delay_ms_per_s: 3.1}}
"""
