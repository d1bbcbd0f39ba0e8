---
# Adds the helper hosts that run steps in parallel. See playbooks/_steps.yml for their purpose.
- name: Skip this if the generator works alone
  ansible.builtin.meta: end_role
  when: query('warren.load._run', 'companions', 'helpers') is not any

- name: Add a host for each step beside another
  warren.load._companion:
    name: "{{ item.key }}"
    groups: [generators, warren_load_companions]
    variables:
      _load_added: true
  changed_when: false
  no_log: true
  loop: "{{ lookup('warren.load._run', 'companions') | dict2items }}"

- name: Skip the rest if no other host is needed
  ansible.builtin.meta: end_role
  when: lookup('warren.load._run', 'helpers') | length == 0

- name: Add the other generators and the standby
  ansible.builtin.add_host:
    name: "{{ item.name }}"
    groups: "{{ item.group }}"
    ansible_connection: "{{ item.connection | default(omit) }}"
    _load_added: true
  changed_when: false
  loop: "{{ lookup('warren.load._run', 'helpers') }}"
