---
- name: Create the hosts
  warren.load._call:
    call: _netns
    name: "{{ netns_hosts_name }}"
    directory: "{{ netns_hosts_directory }}"
    owner: "{{ netns_hosts_owner }}"
    range: "{{ lookup('warren.load._setting', 'netns_range', or_default=true) }}"
    managers: "{{ netns_hosts_wanted.managers }}"
    workers: "{{ netns_hosts_wanted.workers }}"
    generators: "{{ netns_hosts_wanted.generators | default([]) }}"
    latency: "{{ netns_hosts_wanted.latency }}"
    loss: "{{ netns_hosts_wanted.loss }}"
    containers: "{{ netns_hosts_wanted.containers }}"
  register: netns_hosts_up

- name: Report the hosts
  ansible.builtin.debug:
    msg: >-
      Network {{ netns_hosts_name }} has {{ netns_hosts_up.hosts | length }} hosts, {{ netns_hosts_groups.managers | default([]) | length }} for managers
      and {{ netns_hosts_groups.workers | default([]) | length }} for workers,
      {{ netns_hosts_groups.generators | length ~ ' for generators, ' if 'generators' in netns_hosts_groups else '' }}{{ netns_hosts_up.made | length }}
      of them new{{ ' and ' ~ netns_hosts_up.repaired | length ~ ' repaired' if netns_hosts_up.repaired else '' }}.
  vars:
    netns_hosts_groups: "{{ dict(netns_hosts_up.hosts | groupby('group')) }}"
  when: not ansible_check_mode
