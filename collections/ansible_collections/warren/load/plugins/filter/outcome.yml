---
DOCUMENTATION:
  name: outcome
  author: warren.load contributors (@warren-load)
  version_added: 0.1.0
  short_description: Combine the results of a run's phases
  description:
    - Combines the results of the phase modules into the input of M(warren.load.judge) and M(warren.load.report).
  options:
    _input:
      description: The result of each phase, by name. A phase that did not run has an empty dictionary.
      type: dict
      required: true
    scenario:
      description: The scenario, which determines the phases of the run.
      type: str
      choices: [load, api-throughput, scheduler-burst, leader-loss, worker-loss, soak, leak-detection, capacity]
      default: load
    broken:
      description: A message for each phase that failed, by the phase's name.
      type: dict
      default: {}
    resources:
      description: The result of P(warren.load.resources#filter), if any.
      type: dict
      default: {}
    hollow:
      description: The counters of the hollow workers, if there are any.
      type: dict
      default: {}

EXAMPLES: |
  - name: Show how each phase ended
    ansible.builtin.debug:
      msg: "{{ ({'create': created, 'await': awaited} | warren.load.outcome).phases }}"

RETURN:
  _value:
    description:
      - C(measurements) has one key for each phase. The scheduled calls of a throughput test also serve as its latency
        measurement.
      - C(audit) is the generator's check of its own delay.
      - C(phases) has the C(name), C(status), C(duration) in seconds and C(error) of each phase.
      - C(problems) has messages about non-fatal problems.
    type: dict
