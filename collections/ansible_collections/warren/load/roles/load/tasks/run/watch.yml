---
# Starts one sampler on each machine. collect.yml stops it, or else the next run, cleanup.yml or its own timeout.
- name: Watch the processes
  warren.load._run:
    stage: watch
    host: "{{ item }}"
  loop: "{{ [] if ansible_check_mode else load_watches }}"
  delegate_to: "{{ item }}"
  ignore_unreachable: true
