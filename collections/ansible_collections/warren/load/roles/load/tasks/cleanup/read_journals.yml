---
- name: Read the journals of earlier runs
  warren.load._call:
    call: _containers
    runs_dir: "{{ load_cluster.dir }}/runs"
  register: load_journaled
  when: lookup('warren.load._run', 'runtimes') | length > 0
