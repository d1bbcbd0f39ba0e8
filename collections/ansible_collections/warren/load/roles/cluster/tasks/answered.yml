---
- name: Report the new hosts that are unreachable
  ansible.builtin.import_tasks: hosts/report_unreachable.yml
