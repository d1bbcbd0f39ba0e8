---
- name: Read the journals of earlier runs
  warren.load.containers:
    runs_dir: "{{ load_cluster.dir }}/runs"
  register: load_journaled
  when: load_cluster.container_hosts | length > 0
