---
# Runs on every host.
- name: Stop the samplers of earlier runs
  warren.load.sampler:
    state: stopped
    dir: "{{ item.dir }}"
  loop: "{{ load_cluster.samplers | selectattr('host', 'equalto', inventory_hostname) | list }}"
  loop_control: {label: "{{ item.host }}"}
  # On an unreachable host the sampler stops at its own timeout.
  ignore_unreachable: true

- name: Stop the profilers of earlier runs
  warren.load.profile:
    state: stopped
    dir: "{{ item.dir }}"
  loop: "{{ load_cluster.profilers | selectattr('host', 'equalto', inventory_hostname) | list }}"
  loop_control: {label: "{{ item.host }}"}
  ignore_unreachable: true
