---
- name: Create and delete a load, and measure what remains
  ansible.builtin.import_playbook: warren.load.leak_detection
