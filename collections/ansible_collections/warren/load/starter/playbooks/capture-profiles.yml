---
- name: Take profiles of every manager and worker
  ansible.builtin.import_playbook: warren.load.capture_profiles
