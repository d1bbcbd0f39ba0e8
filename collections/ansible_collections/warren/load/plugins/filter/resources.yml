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
      description: >-
        The registered C(results) of running M(warren.load.sampler) in a loop over hosts, with
        O(warren.load.sampler#module:state=stopped).
      type: list
      elements: dict
      required: true
    managers:
      description: The number of managers in the cluster. It is used to report whether all managers were sampled.
      type: int
      default: 0
    load:
      description: >-
        The Unix times at which the load began and ended. They are used to report whether the samples cover the whole
        load.
      type: list
      elements: float

EXAMPLES: |
  - name: Show the largest memory of a manager
    ansible.builtin.debug:
      msg: "{{ (stopped.results | warren.load.resources(managers=3)).manager_rss_max.value }} MB"

RETURN:
  _value:
    description:
      - C(managers), C(workers) and C(others) have a row for each process, as M(warren.load.sampler) returns it.
        C(sampler) has the cost of sampling on each host, and C(unavailable) has messages about missing data.
      - C(manager_rss_max) and C(worker_rss_max) are the peak resident memory of any manager and of any worker, in MB.
        C(coverage) says what was sampled, and C(complete) whether that covers the whole run and every process.
      - C(container_memory) is the peak memory of the real workers' containers and their shims, in MB. It is null if no
        container ran.
      - C(ended) counts the processes that exited or were restarted. C(log_errors) and C(log_warnings) count the errors
        and warnings in all logs.
      - C(memory_growth) is the fastest growth of any manager or worker under steady load, in MB/min.
        C(open_files_growth) and C(goroutines_growth) are the fastest growth of open files and goroutines, per minute.
    type: dict
