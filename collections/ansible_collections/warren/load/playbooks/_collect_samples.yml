---
# Stops the samplers and profilers, and collects their data. A second call does nothing.
- name: Collect what the hosts recorded
  hosts: "{{ lookup('warren.load._run', 'collectors') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [load]
  tasks:
    - name: Collect resource usage and profiles
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: resources
        rolespec_validate: false
