---
- name: Create and delete a load, and measure what remains
  ansible.builtin.import_playbook: load.yml
  vars: {load_scenario: leak-detection}
