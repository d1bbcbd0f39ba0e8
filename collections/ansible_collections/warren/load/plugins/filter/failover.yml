---
DOCUMENTATION:
  name: failover
  author: warren.load contributors (@warren-load)
  version_added: 0.1.0
  short_description: What faults did, on one clock
  description:
    - Puts faults on the generator's clock, and says what the first one of a manager cost.
  options:
    _input:
      description: RV(warren.load.fault#module:faults) of all hosts, each with C(host), the name of the host.
      type: list
      elements: dict
      required: true
    probe:
      description: RV(warren.load.probe#module:measurements). Without it nothing is said of outages.
      type: dict
    hosts:
      description: What the hosts are, as P(warren.load.tested_hosts#filter) returns C(hosts), for their clocks.
      type: list
      elements: dict
      default: []
    recovery:
      description: RV(warren.load.recovery#module:measurements). Without it nothing is said of workers.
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
      - Measurements. C(faults.faults) is the list with C(start) and C(end) in Unix seconds of the generator, and
        C(uncertainty), in s, of that.
      - C(failover), where a manager was hit and probed, is who led (C(was)), who does (C(leader)), the C(election) until
        another manager named a new leader, the C(first_write) that this one acknowledged, the C(write_outage) that the fault
        caused, the longest C(later_outage), whether writes C(recovered), the longest outage of C(reads) by manager, and the
        C(read_outage) of those that were not hit. C(wrong_target) is 1 if the leader was meant and another one was hit.
      - C(loss), with O(recovery), is how many workers went C(down), the C(detection) until the first did (of a worker that was
        hit, it), until they were C(all_down), how many containers were C(replaced), the C(replacement) until all of these
        had a record, until all replicas were C(restored), and how many are C(missing) in the end. C(undetected) counts
        workers that were silent for 45 s and never taken for down.
    type: dict
