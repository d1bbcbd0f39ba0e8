---
DOCUMENTATION:
  name: failover
  author: warren.load contributors (@warren-load)
  version_added: 0.1.0
  short_description: Compute failover and recovery times from faults
  description:
    - Converts the times of faults to the generator's clock, and measures the effect of the first fault on a manager.
  options:
    _input:
      description: RV(warren.load.fault#module:faults) of all hosts, each with C(host), the name of the host.
      type: list
      elements: dict
      required: true
    probe:
      description: RV(warren.load.probe#module:measurements). Without it outages are not reported.
      type: dict
    hosts:
      description: The C(hosts) that P(warren.load.tested_hosts#filter) returns, for their clock offsets.
      type: list
      elements: dict
      default: []
    recovery:
      description: RV(warren.load.recovery#module:measurements). Without it workers are not reported.
      type: dict
    role:
      description: The role that the faults were meant for, C(leader), C(follower) or C(worker).
      type: str
      default: ""
    generator:
      description: The name of the generator among O(hosts).
      type: str
      default: ""

EXAMPLES: |
  - name: How long was there no leader
    ansible.builtin.debug:
      msg: "{{ (undone.faults | warren.load.failover(probed.measurements)).failover.election }}"

RETURN:
  _value:
    description:
      - Measurements. C(faults.faults) lists the faults with C(start) and C(end) as Unix times of the generator, and
        their C(uncertainty) in seconds.
      - C(failover) is present if a manager was hit and probed. It has the old leader (C(was)), the new C(leader), the
        C(election) time until another manager named a new leader, and the C(first_write) that the new leader
        acknowledged. It also has the C(write_outage) that the fault caused, the longest C(later_outage), whether writes
        C(recovered), the longest outage of C(reads) by manager, and the C(read_outage) of the managers that were not
        hit. C(wrong_target) is 1 if the fault was meant for the leader but hit another manager.
      - C(loss) is present with O(recovery). It has how many workers went C(down), the C(detection) time until the first
        did (the target, if a worker was hit), and the time until they were C(all_down). It also has how many containers
        were C(replaced), the C(replacement) time until all replacements had a record, the time until all replicas were
        C(restored), and how many are C(missing) at the end. C(undetected) counts workers that were silent for 45 s and
        never marked down.
    type: dict
