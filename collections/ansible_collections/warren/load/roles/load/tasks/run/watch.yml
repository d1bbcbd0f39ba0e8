---
# Starts one resource sampler on each machine.
# collect.yml normally stops the sampler. Otherwise the next run, cleanup.yml or the sampler's own timeout stops it.
- name: Watch the processes
  warren.load._run:
    stage: watch
    host: "{{ item }}"
  loop: "{{ [] if ansible_check_mode else load_watches }}"
  delegate_to: "{{ item }}"
  ignore_unreachable: true
