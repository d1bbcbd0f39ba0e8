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

# Check beside every sampler: load_cluster.profilers depends on settings, such as the binary, that the cleanup may lack.
- name: Stop the profilers of earlier runs
  warren.load.profile:
    state: stopped
    dir: "{{ item.dir | dirname }}/profiles"
  loop: "{{ load_cluster.samplers | selectattr('host', 'equalto', inventory_hostname) | list }}"
  loop_control: {label: "{{ item.host }}"}
  ignore_unreachable: true
