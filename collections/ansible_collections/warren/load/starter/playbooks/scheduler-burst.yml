---
- name: Test the scheduler with a burst of creates
  ansible.builtin.import_playbook: warren.load.scheduler_burst
