---
- name: Hold a load, and check that memory does not grow
  ansible.builtin.import_playbook: load.yml
  vars: {load_scenario: soak}
