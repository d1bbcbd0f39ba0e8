---
# A load test whose scenario may inject faults: it first asks the hosts whether they can be hit, and afterwards restores lost nodes.
- name: Begin the run
  ansible.builtin.import_playbook: run_begin.yml

- name: Ask all hosts about the fault
  hosts: "{{ (groups['managers'] | default([]) + groups['workers'] | default([]) + (groups['generators'] | default([]))[:1]) | unique }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [load]
  tasks:
    - name: Check whether the fault can be injected
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: fault_asked
        rolespec_validate: false

- name: Run the scenario
  ansible.builtin.import_playbook: _steps.yml

- name: Collect resource usage and profiles
  ansible.builtin.import_playbook: run_seen.yml

- name: Restore lost nodes
  ansible.builtin.import_playbook: fault_restore.yml

- name: End the run
  ansible.builtin.import_playbook: run_end.yml
