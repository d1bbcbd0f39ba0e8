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
      - C(manager_rss_max) and C(worker_rss_max), the peak of the run in MB. C(coverage) says what was seen, C(complete) whether
        that is everything.
      - C(container_memory), the peaks of what real workers' containers took with their shims, in MB; null without any.
      - C(ended), how many processes ended or were started again; C(log_errors) and C(log_warnings), lines in all logs.
      - C(memory_growth), of the manager or worker that grew most while the load was steady, in MB/min; C(open_files_growth) and
        C(goroutines_growth), the same in numbers a minute.
    type: dict
