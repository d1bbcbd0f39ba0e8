---
- name: Check the settings
  ansible.builtin.import_tasks: settings.yml

- name: List the hosts of all clusters
  ansible.builtin.include_tasks: found.yml
  vars:
    aws_hosts_mine: {tag-key: warren-load-run}

- name: Search the other regions
  ansible.builtin.import_tasks: elsewhere.yml

- name: Show the hosts
  ansible.builtin.debug:
    msg: >-
      {{ lookup('warren.load.cloud_hosts', machines=aws_hosts_found.instances, _elsewhere=aws_hosts_elsewhere,
         where='all regions' if aws_hosts_settings.everywhere else aws_hosts_settings.place).table }}
