---
DOCUMENTATION:
  name: resources
  author: warren.load contributors (@warren-load)
  version_added: 0.1.0
  short_description: Combine the resource samples of all hosts
  description:
    - Joins what M(warren.load.sampler) returned, host by host, into C(measurements.resources) of the results.
    - An unreachable host is reported in C(unavailable).
  options:
    _input:
      description: The C(results) of a loop over hosts, with what M(warren.load.sampler) returned with O(warren.load.sampler#module:state=stopped).
      type: list
      elements: dict
      required: true
    managers:
      description: The number of managers in the cluster, to report how many of them the peak memory covers.
      type: int
      default: 0
    load:
      description: The Unix times at which the load began and ended, to report how much of it the peaks cover.
      type: list
      elements: float

EXAMPLES: |
  - name: Show the largest memory of a manager
    ansible.builtin.debug:
      msg: "{{ (stopped.results | warren.load.resources(managers=3)).manager_rss_max.value }} MB"

RETURN:
  _value:
    description:
      - C(managers), C(workers) and C(others), with a row for each process as M(warren.load.sampler) documents it;
        C(sampler), the cost of sampling on each host; C(unavailable), messages about missing data.
      - C(manager_rss_max) and C(worker_rss_max), the peak resident memory of the run in MB. C(coverage) says what was
        sampled, and C(complete) whether that covers the whole run and every process.
      - C(container_memory), the peak memory of real workers' containers and their shims, in MB; null if none ran.
      - C(ended), how many processes exited or were restarted; C(log_errors) and C(log_warnings), the number of such
        lines in all logs.
      - C(memory_growth), the fastest growth of any manager or worker under steady load, in MB/min; C(open_files_growth)
        and C(goroutines_growth), the same as counts per minute.
    type: dict
