---
- name: Find the hosts to remove
  warren.load._call:
    call: _netns
    name: "{{ netns_hosts_name }}"
    directory: "{{ netns_hosts_directory }}"
    owner: "{{ netns_hosts_owner }}"
    state: absent
  register: netns_hosts_found
  check_mode: true
  changed_when: false

- name: Ask for confirmation
  ansible.builtin.include_role:
    name: warren.load.cluster
    tasks_from: confirmed
    rolespec_validate: false
  vars:
    cluster_question:
      what: >-
        {{ netns_hosts_found.removed | length }} hosts of network {{ netns_hosts_name }} will be removed, with all their processes and files.
      ask: Remove them
      kept: Nothing was removed
  when: netns_hosts_found.removed | length > 0

- name: Remove the hosts
  warren.load._call:
    call: _netns
    name: "{{ netns_hosts_name }}"
    directory: "{{ netns_hosts_directory }}"
    owner: "{{ netns_hosts_owner }}"
    state: absent
