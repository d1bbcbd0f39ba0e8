---
- name: Install the program of hollow workers and simulated managers
  warren.load._simulator_archive:
    dest: "{{ simulator_cluster.simulator }}"
