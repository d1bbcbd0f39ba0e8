---
- name: Remove the nodes of the stopped workers
  warren.load._call:
    call: _remove_nodes
    stopped: "{{ load_removal.stopped }}"
    hollow_prefix: "{{ load_removal.hollow_prefix | default(omit) }}"
    silence: "{{ load_removal.silence | default(omit) }}"
    fail_if_displaced: "{{ load_removal.fail_if_displaced | default(omit) }}"
  module_defaults: {warren.load._call: "{{ load_cluster.connection }}"}
  vars:
    ansible_python_interpreter: "{{ load_cluster.python }}"
    load_removal: "{{ lookup('warren.load._run', 'node_removal') }}"
