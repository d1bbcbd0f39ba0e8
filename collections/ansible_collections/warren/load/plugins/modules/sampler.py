#!/usr/bin/python
# Copyright: (c) 2026, warren.load contributors
# GNU General Public License v3.0+ (see LICENSES/GPL-3.0-or-later.txt or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

DOCUMENTATION = r"""
module: sampler
short_description: Sample the resource usage of processes during a load test
version_added: 0.1.0
author:
  - warren.load contributors (@warren-load)
description:
  - O(state=started) starts a background sampler, which records the memory, CPU, open files, threads and metrics of
    processes until it is stopped or O(seconds) have passed. The sampler runs independently of Ansible, uses less than 1
    % of a core, and replaces the sampler of an earlier run.
  - O(state=stopped) with O(run_id) stops the sampler and returns a summary. The size of the summary does not depend on
    how long the sampler ran. The compressed time series stay in O(dir), and are fetched to O(fetch_to) on the
    controller.
  - A process is found by its pid file or its command line. Exits and restarts are detected.
  - Before it starts sampling, the module times up to 30 syncs of an unnamed file beside each manager's database.
  - On Linux the sampler reads C(/proc). Elsewhere it runs C(ps) every 10 s, and open files, threads and the disk are
    unknown.
extends_documentation_fragment:
  - warren.load.attributes
options:
  state:
    description: Whether to start or stop the sampler.
    type: str
    choices: [started, stopped]
    default: started
  dir:
    description: The sampler's own folder on the host. It is recreated at each start.
    type: path
    required: true
  run_id:
    description:
      - The id of the run that the samples belong to. Required for V(started).
      - With V(stopped), this option selects the run whose samples are returned. If the option is omitted, the sampler
        is stopped whichever run it belongs to, and nothing is returned.
    type: str
  processes:
    description: The processes to watch. Required for V(started).
    type: list
    elements: dict
    suboptions:
      name:
        description: The name of the process in the results.
        type: str
        required: true
      kind:
        description: The group under which the results list the process.
        type: str
        choices: [manager, worker, other]
        default: manager
      pid_file:
        description: The pid file that a role keeps, or the C(status.json) of a load engine.
        type: path
      match:
        description: A regular expression that matches the command line of exactly one process.
        type: str
      listens:
        description: >-
          The listening address of the process, as C(host:port). If several processes match the regular expression, the
          one that listens there is chosen.
        type: str
      api_addresses:
        description:
          - Finds a Warren manager or worker however it was started. Your own O(processes[].match) takes precedence.
          - A manager listens on one of these addresses (C(host:port)), and a worker connects to one of them.
        type: list
        elements: str
        version_added: 0.5.0
      metrics_url:
        description:
          - The manager's metrics endpoint. Warren's is C(http://127.0.0.1:9090/metrics).
          - The endpoint provides the goroutine count and Warren's metrics. If the process cannot be found, all values
            come from the endpoint.
        type: str
      pprof_url:
        description: >-
          A URL whose first line has the goroutine count, such as C(http://127.0.0.1:6060/debug/pprof/goroutine?debug=1)
          on a worker with C(--enable-pprof).
        type: str
      log_file:
        description:
          - The log file of the process. Defaults to the file that its standard output goes to.
        type: path
      stats_file:
        description: For a process that runs hollow workers, the file that was passed to it as C(--stats-file).
        type: path
      transient:
        description: Whether the process starts and exits with the phases of a run, so that its exit is not a crash.
        type: bool
        default: false
  interval:
    description: Seconds between two samples.
    type: float
    default: 1.0
  scrape:
    description: Seconds between scrapes of the processes' HTTP endpoints.
    type: float
    default: 5.0
  seconds:
    description: After how many seconds the sampler ends by itself.
    type: float
    default: 3600
  images:
    description:
      - The images of Warren's containers. If this option is set, the sampler also uses C(ctr) to record when containers
        with these images start and exit. Other containers are ignored.
    type: list
    elements: str
    default: []
  memory_limits:
    description:
      - Limits in MB by kind of process. The sampler captures the heap of a process that exceeds its limit.
      - If there are any limits, O(state=stopped) also captures the goroutines or heap of a manager in which they kept
        rising.
    type: dict
    default: {}
    version_added: 0.3.0
  peers:
    description:
      - The C(host:port) of each manager on another host, by name.
      - The module times five TCP handshakes with each before it starts sampling, and omits a peer that does not answer.
    type: dict
    default: {}
    version_added: 0.3.0
  steady_from:
    description: The Unix time at which the load became steady. Memory growth is judged from then on.
    type: float
  steady_to:
    description: The Unix time at which the steady load ended.
    type: float
  _sockets:
    description: Private to the collection. The socket of containerd for each process that runs containers, by name.
    type: dict
    default: {}
    version_added: 0.6.0
  _for_trends:
    description: Private to the collection. Whether a new node must free the memory of unpacking its containerd.
    type: bool
    default: false
  _read_only:
    description: Private to the collection. Whether to leave out the test of the disk that holds a manager's data.
    type: bool
    default: false
  _resumes:
    description: Private to the collection. Whether to keep a sampler that already runs for O(run_id).
    type: bool
    default: false
  _retired:
    description: Private to the collection. The containers for which to return when the hollow workers stopped them.
    type: list
    elements: str
    default: []
    version_added: 0.5.0
  shortest:
    description:
      - How many seconds of steady load are needed to compute a memory trend. Go collects garbage at least every 2
        minutes. If the load lasts less than two and a half such cycles, uncollected garbage can look like growth.
      - Trends of open files and goroutines need 90 s, or this value if it is lower.
    type: float
    default: 300.0
  fetch_to:
    description: >-
      The folder on the controller to which the compressed time series are fetched. If this option is omitted, nothing
      is fetched.
    type: path
  label:
    description: A suffix for the names of fetched files, such as the host's name.
    type: str
    default: host
attributes:
  check_mode:
    description: Starts and stops nothing in check mode.
    support: full
  action:
    description: Has an action plugin that fetches the series.
    support: full
"""

EXAMPLES = r"""
- name: Watch the manager of this host
  warren.load.sampler:
    dir: /var/lib/warren-load/mine/runs/sampler
    run_id: 20261123-120102-4f1a
    seconds: 900
    processes:
      - name: manager-1
        pid_file: /srv/manager-1/pid.json
        metrics_url: http://127.0.0.1:9090/metrics

- name: Stop sampling and fetch the samples
  warren.load.sampler:
    state: stopped
    dir: /var/lib/warren-load/mine/runs/sampler
    run_id: 20261123-120102-4f1a
    fetch_to: results/20261123-120102-4f1a/samples
    label: node-1
"""

RETURN = r"""
pid:
  description: The pid of the sampler.
  returned: when it was started
  type: int
  sample: 4711
image_at_hand:
  description: Whether containerd has all O(images); null where that is not known.
  returned: when it was started
  type: bool
  sample: true
sync_times:
  description: The median time in ms of a sync on the data disk of each manager, before the load.
  returned: when it was started
  type: dict
  sample: {manager-1: 0.8}
  version_added: 0.4.0
ended:
  description: The id of the run whose sampler was stopped. Empty if no sampler was running.
  returned: always
  type: str
  sample: 20261123-110000-aaaa
rows:
  description:
    - One row for each process, with C(name), C(kind), C(host), C(pid) and C(source).
    - C(rss) and C(rss_peak) are in MB (1 MB = 1 MiB), and C(rss_peak_at) is a Unix time. C(cpu) is the CPU seconds that
      the process used while it was sampled, and C(cpu_share) and C(cpu_share_peak) are in % of a core.
    - C(mapped_at_peak) is the part of C(rss_peak) that was backed by files, in MB. It is missing if it is unknown.
    - C(open_files), C(threads) and C(goroutines) are the last sampled values. Their peaks have the suffix C(_peak).
      C(restarts) counts restarts, and C(ended) says whether the process has exited.
    - C(log) has the number of log lines of each kind since the sampler started, and the first line of each kind. The
      kinds are C(error), C(warning) and C(refused). A line of the kind C(refused) is an error that a manager logged
      because it attempted a write while it was not the leader.
    - C(growth), C(open_files_growth) and C(goroutines_growth) are the growth per minute of memory, files and goroutines
      under steady load, or null if the steady load was too short.
    - Managers also have C(metrics), with the C(start), C(end) and C(max) value of each metric.
    - A manager's C(disk) has C(sync_p50) and C(sync_max) from before the load, and C(free), C(written), C(database) and
      C(raft_log) in MB. A value that could not be measured is absent. C(round_trips) has the ms to each of O(peers).
    - For managers, C(disturbed) is the time spent waiting for a CPU that other programs used, in ms per second, or null
      if unknown. C(stolen) is the hypervisor's steal time in the same unit. C(cpu_wait) is a time series of
      C(disturbed) and C(stolen).
    - A process with O(processes[].stats_file) also has C(cpu_wait).
    - A node's embedded containerd has a row of the kind C(containerd). There, C(node) names the node, and
      C(node_rss_peak) is the peak of the sum of both. An exit together with the node is not counted.
    - Workers also have C(containers), which is null if no container ran. In C(containers), C(count) and C(count_peak)
      are the number of containers and its peak. C(memory_peak) is the peak memory of the containers' processes, and
      C(shims_peak) is that of containerd's shims, both in MB. Shared pages are counted once.
  returned: with O(state=stopped) and O(run_id)
  type: list
  elements: dict
  sample:
    - name: manager-1
      kind: manager
      host: node-1
      pid: 4711
      source: /proc
      rss: {value: 31.2, unit: MB, low: null, high: null, n: 1}
      rss_peak: {value: 33.0, unit: MB, low: null, high: null, n: 42}
      open_files: 21
      threads: 9
      restarts: 0
      ended: false
containerd:
  description:
    - The containers that containerd ran for Warren. Null without O(images). Times are Unix times by the host's clock.
    - C(lives) has a row for each container, with its id, start, end, exit code and whether it ran out of memory. Values
      that were not observed are null.
    - C(silent) lists the periods in which containerd did not answer, each with its start, end and reason.
    - C(image_at_hand) says whether the host had all images at the start.
    - C(since) is when the sampler began to follow containerd's events. If the sampler stopped following the events
      early, C(until) says when.
    - C(unreadable) lists output of C(ctr) that could not be parsed, in the format of RV(unreadable).
  returned: with O(state=stopped) and O(run_id)
  type: dict
  sample:
    since: 1795430400.1
    until: null
    silent: []
    image_at_hand: true
    lives: [[4f1a, 1795430462.1, null, null, false]]
sampler:
  description: >-
    The sampler's own cost, with C(samples), C(interval), C(cpu_share), C(rss), C(scrapes), C(scrape_time) and
    C(scrapes_failed). C(began) and C(ended) are Unix times. C(slowness) is how many times slower this host is than a
    typical host.
  returned: with O(state=stopped) and O(run_id)
  type: dict
  sample: {host: node-1, samples: 42, cpu_share: {value: 0.3, unit: "%", low: null, high: null, n: 42}}
hollow:
  description: >-
    The content of each O(processes[].stats_file). The counts of calls and errors cover only the time since the sampler
    started.
  returned: with O(state=stopped) and O(run_id)
  type: list
  elements: dict
  sample: [{nodes: 500, registered: 500, containers: 1500, missed_deadlines: 0}]
unavailable:
  description: One message for each value that is not available.
  returned: with O(state=stopped) and O(run_id)
  type: list
  elements: str
  sample: ["Memory and CPU of manager-2 are not known: the process of /srv/manager-2/pid.json does not run."]
not_found:
  description: >-
    The C(name), C(kind) and reason (C(why)) of each process with a pid file and API addresses that was never found.
  returned: with O(state=stopped) and O(run_id), if there is such a process
  type: list
  elements: dict
  version_added: 0.5.0
  sample: [{name: worker-2, kind: worker, why: no such process is running on the host}]
unreadable:
  description: >-
    Input that could not be parsed. Each row has the keys C(source), C(process), C(count) and C(example). C(process) is
    empty if the row concerns the whole host. C(example) is the first record that could not be parsed.
  returned: with O(state=stopped) and O(run_id)
  type: list
  elements: dict
  sample: []
files:
  description: The paths of the compressed time series on the host.
  returned: with O(state=stopped) and O(run_id)
  type: list
  elements: str
  sample: [/var/lib/warren-load/mine/runs/sampler/resources.csv.gz]
sites:
  description: >-
    The functions that captured profiles point to, as in C(measurements.sites). The profiles are fetched into the folder
    C(profiles) beside O(fetch_to).
  returned: with O(fetch_to), if profiles were captured
  type: list
  elements: dict
  sample: [{process: manager-1, kind: heap, function: "manager.(*Manager).CreateService", share: 98.2}]
capture_errors:
  description: One message for each reason why a profile could not be captured.
  returned: with O(state=stopped) and O(run_id)
  type: list
  elements: str
  sample: []
fetched:
  description: The paths of the compressed time series on the controller, relative to the run's results folder.
  returned: with O(fetch_to)
  type: list
  elements: str
  sample: [samples/resources-node-1.csv.gz]
"""

from ansible.module_utils.basic import AnsibleModule

from ..module_utils.node.calls import sampler_call
from ..module_utils.records import limits


def main() -> None:
    module = AnsibleModule(
        argument_spec=sampler_call.ARGUMENTS, required_if=sampler_call.REQUIRED_IF, supports_check_mode=True
    )
    if refusal := limits.option_error(module.params):
        module.fail_json(msg=refusal)
    result = sampler_call.run(module.params, module.check_mode)
    if result.pop("failed", False):
        module.fail_json(**result)
    module.exit_json(**result)


if __name__ == "__main__":
    main()
