---
- name: Check the settings
  ansible.builtin.import_playbook: settings.yml
  vars: {settings_playbook: cluster-up}

- name: Start the cluster
  ansible.builtin.import_playbook: bring_up.yml
