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
      description: The results of the module, by host name. Hosts that were not queried are empty or skipped.
      type: dict
      required: true

EXAMPLES: |
  - name: Show which hosts share a machine
    ansible.builtin.debug:
      msg: "{{ ({'manager-1': first, 'worker-1': second} | warren.load.tested_hosts).hosts | map(attribute='shared_with') }}"

RETURN:
  _value:
    description:
      - C(reports), the results of the queried hosts, each with its C(name).
      - C(hosts), each as RV(warren.load.host_info#module:host), with C(shared_with), the names of hosts and processes
        on the same machine.
      - C(program), the program of the first manager, as in RV(warren.load.host_info#module:processes); empty if
        unknown.
    type: dict
