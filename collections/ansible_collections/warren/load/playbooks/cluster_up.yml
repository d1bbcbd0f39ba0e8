---
- name: Check the settings
  ansible.builtin.import_playbook: _settings.yml
  vars: {settings_playbook: cluster-up}

- name: Choose the hosts to survey
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [always]
  tasks:
    - name: Choose the hosts to survey
      warren.load._run: {stage: choose_hosts_for_cluster}

- name: Survey the hosts
  ansible.builtin.import_playbook: _survey.yml

- name: Check the running cluster
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [always]
  tasks:
    - name: Check that the cluster is the one that was asked for
      warren.load._run: {stage: decide_on_cluster}

    - name: Check that no load test uses a cluster that is to be replaced
      ansible.builtin.import_role:
        name: warren.load.cluster
        tasks_from: stop/confirm_if_in_use
        rolespec_validate: false
      when: lookup('warren.load._run', 'hosts_to_replace') | length > 0

- name: Start the cluster
  ansible.builtin.import_playbook: _bring_up.yml
  vars: {settings_playbook: cluster-up}

- name: Report a failed start
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [always]
  tasks:
    - name: Check that the cluster is up
      warren.load._run: {stage: confirm_cluster}
