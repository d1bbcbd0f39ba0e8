---
- name: Read the end of the first manager's log
  warren.load._run:
    stage: read_manager_log
    host: "{{ item }}"
  loop: "{{ lookup('warren.load.cluster').manager_hosts[:1] }}"
  delegate_to: "{{ item }}"
  ignore_unreachable: true
