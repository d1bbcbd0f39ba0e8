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
      description: >-
        RV(warren.load.probe#module:measurements). This is the result of the outage polls. If it is omitted, outages
        are not reported.
      type: dict
    hosts:
      description: The C(hosts) that P(warren.load.tested_hosts#filter) returns, for their clock offsets.
      type: list
      elements: dict
      default: []
    recovery:
      description: RV(warren.load.recovery#module:measurements). If this option is omitted, the loss of workers is not reported.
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
      msg: "{{ (undone.faults | warren.load.failover(polled.measurements)).failover.election }}"

RETURN:
  _value:
    description:
      - C(faults.faults) lists the faults with C(start) and C(end) as Unix times of the generator, and their
        C(uncertainty) in seconds.
      - C(failover) is present if a manager was hit and polled. C(was) is the old leader, and C(leader) the new one.
        C(election) is the time until another manager named a new leader, and C(first_write) the time until the new
        leader acknowledged a write.
      - In C(failover), C(write_outage) is the outage that the fault caused, and C(later_outage) the longest one after
        it. C(recovered) says whether writes worked again. C(reads) has the longest read outage of each manager, and
        C(read_outage) that of the managers that were not hit. C(wrong_target) is 1 if the fault was meant for the
        leader but hit another manager.
      - C(loss) is present with O(recovery). C(down) counts the workers that were marked down. C(detection) is the time
        until the targeted worker, or else the first worker, was marked down. C(all_down) is the time until all of them
        were.
      - In C(loss), C(replaced) counts the replaced containers, and C(replacement) is the time until all replacements
        had a record. C(restored) is the time until all replicas ran again, and C(missing) counts the replicas that were
        missing at the end. C(undetected) counts workers that were silent for 45 s and never marked down.
    type: dict
