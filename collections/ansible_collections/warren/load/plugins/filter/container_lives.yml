---
DOCUMENTATION:
  name: container_lives
  author: warren.load contributors (@warren-load)
  version_added: 0.1.0
  short_description: What became of a run's containers on the hosts
  description:
    - Joins what containerd did on each host with what Warren said of it, into C(measurements.containers) of the results.
  options:
    _input:
      description: The C(results) of a loop over hosts of M(warren.load.sampler) with O(warren.load.sampler#module:state=stopped).
      type: list
      elements: dict
      required: true
    run:
      description: What M(warren.load.cleanup) returned as C(containers).
      type: dict
      required: true
    measurements:
      description: The measurements of the run's phases.
      type: dict
      required: true
    removed:
      description: The C(results) of a loop over hosts of M(warren.load.containers).
      type: list
      elements: dict
      default: []
    hollow:
      description: Whether some workers are hollow, and run no containers.
      type: bool
      default: false
    clocks:
      description: The C(hosts) that filter P(warren.load.tested_hosts#filter) told of, with their C(clock_offset).
      type: list
      elements: dict
      default: []
    generator:
      description: The host by whose clock the times of all hosts are told.
      type: str
      default: ""
    workers:
      description: The hosts that were to be watched.
      type: list
      elements: str
      default: []

EXAMPLES: |
  - name: Say how many containers died
    ansible.builtin.debug:
      msg: "{{ (stopped.results | warren.load.container_lives(cleanup.containers, measurements)).died }}"

RETURN:
  _value:
    description:
      - C(running), all containers less those missing at the worst moment. A service counts from when it ran until it is deleted, except
        from a fault until the recovery.
      - If a host was not watched throughout, Warren's records fill the gap, and the counts have C(coverage) and C(complete=false).
      - C(died), those that ended before their
        service was deleted, without those that a fault of the run took; C(deaths), a row for each host and exit code.
      - C(unnoticed), those that Warren still reported as running more than 10 s after they had ended.
      - C(left_running) and C(left_stopped), what Warren left on the hosts; C(left), what is there after it was removed.
      - C(silent), when containerd did not answer, and on how many hosts (C(silent_hosts)).
      - C(cold) and C(warm), of the hosts that ran containers those on which the image was not at hand before the load, and those on which it was.
      - C(create_to_process), s from the create of a service until the process of a container ran, by the generator's clock.
      - C(deaths) also has how many Warren's records told and how many it replaced, each with the time after the death.
      - Where no host could be asked, C(running), C(died) and C(came), the new ones, as Warren's records say. Nothing of hollow workers.
    type: dict
