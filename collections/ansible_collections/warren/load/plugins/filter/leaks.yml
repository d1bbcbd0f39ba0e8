---
DOCUMENTATION:
  name: leaks
  author: warren.load contributors (@warren-load)
  version_added: 0.1.0
  short_description: Measure what deleted services leave behind
  description:
    - Combines the counts of M(warren.load.settle) in each round with the results of M(warren.load.footprint) before the
      first round and after each, into C(measurements.leaks) of the results.
  options:
    _input:
      description: The measurements of M(warren.load.settle), one dictionary for each round.
      type: list
      elements: dict
      required: true
    footprints:
      description: >-
        A list of snapshots, each the C(results) of a loop of M(warren.load.footprint) over hosts. The first is taken
        before the first round.
      type: list
      elements: list
      required: true
    goroutine_stacks:
      description: The goroutine stacks that M(warren.load.profile_report) returned, if any.
      type: list
      elements: dict
      default: []

EXAMPLES: |
  - name: Say what each deleted service leaves
    ansible.builtin.debug:
      msg: "{{ ([first.measurements, second.measurements] | warren.load.leaks([before, between, after])).container_records.value }} records"

RETURN:
  _value:
    description:
      - C(churned), the number of services deleted in C(rounds); C(service_records) and C(container_records), exact
        counts of what remains per deleted service; C(still_running), the orphans whose actual and desired state is
        running.
      - C(held), a row for each process and resource (C(what)), with C(before), C(after), C(points) and C(per_service).
        That is the slope over the rounds with its 95 % interval, which needs two rounds. With four or more the first is
        ignored, because caches fill during it. C(grew) marks a leak, which is growth that continues to the end and is
        significant after correcting for the number of processes.
      - C(heap), C(goroutines), C(open_files), C(database) and C(containers), each the largest growth of any process.
        Its upper bound holds for all processes. C(low) is above 0 only if C(held) has a leak. Null if there is no
        interval, as after one round.
      - C(goroutine_stacks), as given.
      - C(unavailable), one message for each value that is not available.
    type: dict
