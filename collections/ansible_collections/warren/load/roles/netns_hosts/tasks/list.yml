---
- name: Find the hosts
  warren.load._call:
    call: _netns
    directory: "{{ netns_hosts_directory }}"
    state: queried
  register: netns_hosts_listed

- name: Show the hosts
  ansible.builtin.debug:
    msg: "{{ lookup('ansible.builtin.template', 'hosts.txt.j2') }}"
