---
# Puts two runs side by side: -e base=<run id> -e new=<run id>, latest, previous or paths. Needs no cluster.
- name: Check the inventory
  ansible.builtin.import_playbook: _inventory.yml
  vars: {settings_needs_hosts: false}

- name: Compare two runs
  hosts: localhost
  strategy: ansible.builtin.linear
  connection: local
  gather_facts: false
  tags: [compare]
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false
  tasks:
    - name: Check the settings
      warren.load._check_settings: {playbook: compare}

    - name: Show two runs side by side
      warren.load.compare:
        base: "{{ base | default('previous', true) }}"
        new: "{{ new | default('latest', true) }}"
        results_dir: "{{ warren_load_results_dir | default(omit, true) }}"
      changed_when: false
