---
# Runs on every host, and profiles its managers and workers.
- name: Take profiles
  warren.load.profile:
    dir: "{{ item.dir }}-now"
    cpu_seconds: "{{ load_cluster.profile_seconds }}"
    processes: "{{ item.processes }}"
    fetch_to: "{{ load_capture_dir }}"
  register: load_captured
  loop: "{{ load_cluster.profilers | selectattr('host', 'equalto', inventory_hostname) | list }}"
  loop_control: {label: "{{ item.host }}"}
  changed_when: false
  ignore_unreachable: true
  failed_when: false
