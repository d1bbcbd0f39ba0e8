---
- name: Check the settings
  ansible.builtin.import_tasks: check_settings.yml
  vars:
    hetzner_hosts_creating: true

- name: Find the existing hosts
  ansible.builtin.include_tasks: find_hosts.yml

- name: Find out which hosts are missing
  ansible.builtin.include_tasks: plan.yml

- name: Show the hosts to create
  ansible.builtin.debug:
    msg: "{{ hetzner_hosts_plan.text }}"
  when: hetzner_hosts_plan.total > 0

- name: Show the warnings
  ansible.builtin.debug:
    msg: "{{ hetzner_hosts_plan.warnings | join('\n') }}"
  when: hetzner_hosts_plan.warnings | length > 0

- name: Ask for confirmation
  ansible.builtin.include_role:
    name: warren.load.cluster
    tasks_from: confirmed
    rolespec_validate: false
  vars:
    cluster_question:
      what: "{{ hetzner_hosts_plan.total }} host{{ 's' if hetzner_hosts_plan.total != 1 else '' }} on Hetzner cost money until they are removed."
      ask: Create them
      kept: Nothing was created
  when: hetzner_hosts_plan.total > 0

- name: Create the missing hosts
  ansible.builtin.include_tasks: create_resources.yml
  when: not ansible_check_mode
