---
DOCUMENTATION:
  name: over_rounds
  author: warren.load contributors (@warren-load)
  version_added: 0.1.0
  short_description: Merge the results of a phase over several rounds
  description:
    - Merges the results of all rounds into one, so that a problem in any round is judged and reported.
    - Counts are summed, distributions come from the round with the slowest p99, and details from the last round.
    - The leftovers of M(warren.load.settle) come from the last round, which includes those of earlier rounds.
  options:
    _input:
      description: What the phase's module returned, once for each round.
      type: list
      elements: dict
      required: true

EXAMPLES: |
  - name: Fail if a creation failed in any round
    ansible.builtin.assert:
      that: (load_creates | warren.load.over_rounds).measurements.failed == 0

RETURN:
  _value:
    description: >-
      C(measurements), C(stopped) and C(problems) of all rounds, as one result of the phase. Empty if no round reached
      the phase.
    type: dict
