---
- name: Begin the run
  ansible.builtin.import_playbook: run_begin.yml

- name: Run the steps
  ansible.builtin.import_playbook: _steps.yml

- name: End the run
  ansible.builtin.import_playbook: run_end.yml
