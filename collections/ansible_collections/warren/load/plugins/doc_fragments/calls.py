# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations


class ModuleDocFragment:
    """What every module that measures calls is told about them."""

    DOCUMENTATION = r"""
options:
  methods:
    description:
      - The RPCs to call, by their names in dialect V(containers), each with its parts of the calls, such as
        V(ListServices:8). Without a number it has one part. Their order is drawn from O(seed).
      - The reads are V(GetClusterInfo), V(GetService), V(ListContainers), V(ListNodes), V(ListSecrets),
        V(ListServices) and V(ListVolumes).
      - The writes are V(UpdateService), which sets services of the run to the replicas that they have, and
        V(DeleteSecret), which names an id that no secret has. Both are one Raft commit and change nothing.
    type: list
    elements: str
    default: [ListServices]
  arrivals:
    description:
      - V(poisson) sends calls as independent users do, V(constant) as a metronome does.
      - V(ramp) sends those of users who steadily become more, V(steps) those of users who become more in five steps.
        Both begin near 0 and end at the planned rate. C(latency.rates) tells what each rate took. No objective judges
        their times, because a limit is for one rate.
      - V(uniform) is a deprecated name for V(constant).
    type: str
    choices: [poisson, constant, ramp, steps, uniform]
    default: poisson
  seed:
    description:
      - What the arrivals are drawn from. The same seed draws the same arrivals.
      - By default it comes from the id of the run, so that each run has another.
    type: int
  window:
    description:
      - How many seconds the planned calls have to last to see all that the server does regularly, four times at least.
      - The p99 of less can make an objective fail, but not pass.
    type: float
    default: 60.0
  clock_factor:
    description: By what the simulator divides Warren's timers.
    type: float
    default: 1.0
  calibration:
    description:
      - For how many seconds calls go to a server that does nothing, on the generator itself and before the others.
        Their times are what this host takes by itself today.
      - V(0) leaves it out.
    type: float
    default: 0.0
  warm_up:
    description: For how many seconds calls are sent before the first one that counts.
    type: float
    default: 0.0
  outstanding:
    description:
      - How many planned calls may be outstanding at a time. What is due beyond is counted as unsent and not sent late.
    type: int
    default: 1000
  timeout:
    description: After how many seconds a call is given up.
    type: float
    default: 10.0
  give_up:
    description:
      - Whether to send no more planned calls once a fifth of them failed or had no answer. Whatever the others did, the
        slowest percentiles would stay as they are.
    type: bool
    default: true
  manager:
    description: The name of the manager to ask. By default the leader.
    type: str
  shares_host_with:
    description: What else runs on the host that sends, for the audit.
    type: list
    elements: str
    default: []
  watch_containers:
    description:
      - Whether to look meanwhile which of the run's containers Warren has records of, every 5 s or more seldom.
      - What changes is in the journal, and C(records) of the audit says what it cost.
    type: bool
    default: false
"""
