---
# Private. Inspects every host, and starts its sampler and profiler.
- name: Inspect the hosts
  hosts: "{{ lookup('warren.load._run', 'hosts_to_inspect') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [load]
  tasks:
    - name: Gather facts about the host
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: run/inspect
        rolespec_validate: false

- name: Watch the hosts
  hosts: "{{ lookup('warren.load._run', 'hosts_to_watch') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [load]
  tasks:
    - name: Watch the processes
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: watch
        rolespec_validate: false
      vars: {load_watches: ["{{ inventory_hostname }}"]}
