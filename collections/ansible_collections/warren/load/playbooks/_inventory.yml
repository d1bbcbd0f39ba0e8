---
# Private. Fails if Ansible cannot parse the inventory. Ansible itself only warns, and the run would then test the simulator.
- name: Check the inventory
  # With --limit and an empty inventory no task would run, and Ansible would exit with 0.
  hosts: >-
    {{ query('warren.load._play_hosts') if groups['all'] or 'localhost' in ansible_limit | default('localhost')
       else undef(hint='The inventory has no hosts, so --limit matches nothing: correct -i, or leave out --limit.') }}
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [always]
  vars:
    settings_inventory_errors: "{{ query('warren.load._inventory_errors', needs_hosts=settings_needs_hosts | default(true)) }}"
  tasks:
    - name: Skip this if every inventory was parsed
      ansible.builtin.meta: end_play
      when: settings_inventory_errors | length == 0

    - name: Check that every inventory was parsed
      warren.load._call:
        call: _fail
        msg: "{{ settings_inventory_errors | join('\n') }}"
      run_once: true
