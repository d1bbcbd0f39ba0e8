---
- name: Check
  ansible.builtin.import_playbook: _check.yml

- name: Start the nodes, if this run manages them
  ansible.builtin.import_playbook: bring_up.yml
  vars: {bring_up_run: true}

- name: Watch the hosts
  ansible.builtin.import_playbook: _watch.yml

- name: Run the steps
  ansible.builtin.import_playbook: _steps.yml

- name: Collect the results
  ansible.builtin.import_playbook: _collect.yml

- name: Stop the nodes that this run started
  ansible.builtin.import_playbook: take_down.yml
  vars: {take_down_run: true}

- name: Give the verdict
  ansible.builtin.import_playbook: _verdict.yml
