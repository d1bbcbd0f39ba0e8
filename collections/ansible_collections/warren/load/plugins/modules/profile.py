#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: profile
short_description: Capture Go profiles on a host
version_added: 0.1.0
author:
  - warren.load contributors (@warren-load)
description:
  - Profiles all Warren managers and workers of a host at once. Run the module on that host, because Warren serves
    profiles only on loopback.
  - O(state=taken) captures goroutine, heap, allocation and CPU profiles now, and mutex and block profiles if the
    program has them enabled.
  - O(state=started) captures a baseline and starts a background collector.
  - O(state=load) tells the collector that the load is starting. The collector then profiles the CPU and the memory
    of all processes.
  - O(state=settled) captures goroutines and heap after the load has been removed.
  - O(state=stopped) waits for the profile in progress, stops the collector, captures the final profiles and returns all
    of them.
  - Incomplete profiles are discarded. Files are stored unchanged, so C(go tool pprof) can open them.
extends_documentation_fragment:
  - warren.load.attributes
options:
  state:
    description: The action to take. The module's description explains each value.
    type: str
    choices: [taken, started, load, settled, stopped]
    default: taken
  dir:
    description: The folder on the host in which the profiles are stored. V(taken) and V(started) recreate it.
    type: path
    required: true
  run_id:
    description: >-
      The id of the run that the profiles belong to. Required for V(started). If this option is omitted with V(stopped),
      no profiles are returned.
    type: str
  processes:
    description: >-
      The processes to profile, in the format of O(warren.load.sampler#module:processes). Required for V(taken) and
      V(started).
    type: list
    elements: dict
    default: []
  cpu_seconds:
    description: Duration of the CPU profile in seconds. 0 disables it.
    type: float
    default: 30
  interval:
    description:
      - With V(started), seconds between heap and goroutine profiles. 0 disables them.
      - The first three intervals are at most 4, 8 and 16 seconds. The interval doubles after every ten profiles, to
        limit their number in long runs.
    type: float
    default: 0
  seconds:
    description: With V(started), the collector exits after this many seconds.
    type: float
    default: 3600
  fetch_to:
    description: The folder on the controller that profiles are fetched to.
    type: path
attributes:
  check_mode:
    description: Takes nothing in check mode.
    support: full
  action:
    description: Has an action plugin that fetches the profiles, and reads them.
    support: full
"""

EXAMPLES = r"""
- name: Take the manager's profiles
  warren.load.profile:
    dir: /var/lib/warren-load/mine/profiles
    processes:
      - name: manager-1
        pid_file: /srv/manager-1/pid.json
        metrics_url: http://127.0.0.1:9090/metrics
    cpu_seconds: 10
    fetch_to: profiles
"""

RETURN = r"""
rows:
  description:
    - One row for each profile, with C(process), C(kind), C(pid), C(moment), C(profile), C(url), C(file), C(bytes),
      C(began) and C(seconds). C(moment) is one of C(baseline), C(load), C(during), C(settled), C(after) and C(now).
      C(began) is a Unix time, and C(seconds) is the duration of the profile.
    - C(rss_before) and C(rss_after) are the resident memory of the process before and after the profile, in bytes.
      C(cpu) is the CPU seconds that the process used while the profile was taken. C(cost) is the part of that CPU time
      that profiling caused, or null if unknown.
    - C(load) has the number of C(services) and running C(containers) when the profile began, from the manager's
      metrics. A fetched profile also has C(top), the function with the highest cost in the profile.
  returned: with O(state=taken) and O(state=stopped)
  type: list
  elements: dict
  sample:
    - process: manager-1
      kind: manager
      moment: load
      profile: cpu
      seconds: 30.02
      bytes: 18231
      file: manager-1-load-cpu.pb.gz
unavailable:
  description: >-
    One message for each profile that could not be captured. There is also a message if the collector had died.
  returned: with O(state=taken) and O(state=stopped)
  type: list
  elements: str
  sample:
    - "worker-1 has no profile: 127.0.0.1:6060 on node-2, nothing listens there; start the worker with --enable-pprof,
      which serves profiles on port 6060."
pid:
  description: The pid of the collector.
  returned: with O(state=started)
  type: int
  sample: 4711
taken:
  description: How many profiles were taken.
  returned: with O(state=settled)
  type: int
  sample: 4
ended:
  description: The run whose collector was stopped. Empty if none was running.
  returned: with O(state=started) and O(state=stopped)
  type: str
  sample: ""
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.node.calls import profile_call
from ..module_utils.records import limits


def main() -> None:
    module = AnsibleModule(
        argument_spec=profile_call.ARGUMENTS, required_if=profile_call.REQUIRED_IF, supports_check_mode=True
    )
    if refusal := limits.option_error(module.params):
        module.fail_json(msg=refusal)
    result = profile_call.run(module.params, module.check_mode)
    if result.pop("failed", False):
        module.fail_json(**result)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
