---
- name: Install the {{ 'simulator' if simulator_cluster.simulated else 'hollow workers' }}
  warren.load._simulator_archive:
    dest: "{{ simulator_cluster.simulator }}"
