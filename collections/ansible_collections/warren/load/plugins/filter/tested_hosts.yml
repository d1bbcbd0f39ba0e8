---
DOCUMENTATION:
  name: tested_hosts
  author: warren.load contributors (@warren-load)
  version_added: 0.1.0
  short_description: Combine the facts of all tested hosts
  description:
    - Joins what M(warren.load.host_info) returned on each host.
  options:
    _input:
      description: The results of M(warren.load.host_info), by host name. Hosts that were not queried are empty or skipped.
      type: dict
      required: true

EXAMPLES: |
  - name: Show which hosts share a machine
    ansible.builtin.debug:
      msg: "{{ ({'manager-1': first, 'worker-1': second} | warren.load.tested_hosts).hosts | map(attribute='shared_with') }}"

RETURN:
  _value:
    description:
      - C(reports) has the results of the queried hosts, each with its C(name).
      - C(hosts) has the facts of each host, as in RV(warren.load.host_info#module:host). Each also has C(shared_with),
        the names of the hosts and processes on the same machine.
      - C(program) is the program of the first manager, as in RV(warren.load.host_info#module:processes). It is empty if unknown.
    type: dict
