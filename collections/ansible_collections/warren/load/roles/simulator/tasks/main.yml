---
- name: Skip a host that needs no simulator
  ansible.builtin.meta: end_role
  when: not _simulator_wanted | default(true)

- name: Install the {{ simulator_purpose }}
  warren.load._call:
    call: _simulator_archive
    dest: "{{ simulator_cluster.simulator }}"
  vars:
    simulator_purpose: "{{ 'simulator' if simulator_cluster.simulated else 'hollow workers' }}"
