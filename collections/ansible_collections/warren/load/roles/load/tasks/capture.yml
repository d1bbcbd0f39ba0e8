---
- name: Take the profiles of this host's managers and workers now
  ansible.builtin.import_tasks: profiles/capture.yml
