---
# What samplers and profilers saw on the hosts, collected once: a run with a fault does so before it brings back what it took.
- name: Collect what the hosts recorded
  hosts: >-
    {{ (groups['managers'] | default([]) + groups['workers'] | default([]) + groups['hollow_workers'] | default([])
        + (groups['generators'] | default([]))[:1]) | unique }}
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [load]
  tasks:
    - name: Skip hosts without new data
      ansible.builtin.meta: end_host
      when: (load_seen | default({})).results is defined or load_watched is not defined

    - name: Collect resource usage and profiles
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: resources
        rolespec_validate: false
