---
- name: Remove the sandbox's folder
  ansible.builtin.import_tasks: stop/remove_sandbox_folder.yml
