---
- name: Collect what the processes used
  warren.load._run:
    stage: collect
    host: "{{ item }}"
  loop: "{{ lookup('warren.load._run', 'hosts_to_collect') }}"
  delegate_to: "{{ item }}"
  ignore_unreachable: true
