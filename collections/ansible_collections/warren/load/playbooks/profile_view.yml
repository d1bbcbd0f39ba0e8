---
# Prints a view of a Go profile, and needs neither Go nor a cluster: -e file=PATH.
# The optional variables are view, function, base, diff_base, sample_type and rows.
- name: Check the inventory
  ansible.builtin.import_playbook: _inventory.yml
  vars: {settings_needs_hosts: false}

- name: Print a profile
  hosts: localhost
  strategy: ansible.builtin.linear
  connection: local
  gather_facts: false
  tags: [profile]
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false
  tasks:
    - name: Check the settings
      warren.load._call: {call: _check_settings, playbook: profile-view}

    - name: Show the profile
      warren.load.profile_view:
        file: "{{ file | default('') }}"
        view: "{{ view | default(omit, true) }}"
        function: "{{ function | default('') }}"
        base: "{{ base | default('') }}"
        diff_base: "{{ diff_base | default('') }}"
        sample_type: "{{ sample_type | default('') }}"
        rows: "{{ rows | default(omit) }}"
