---
# Private. Warren's certificates begin at the manager's time, and a clock that jumps later makes workers look dead.
- name: Correct the clocks of our own VMs
  hosts: "{{ lookup('warren.load.cluster')['_own_vms'] }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [bring_up]
  tasks:
    - name: Give the VM the controller's time
      warren.load._call:
        call: _set_clock
      # The tasks that need the host report it.
      ignore_unreachable: true
      # The inventory's settings are unknown while the play's hosts are chosen.
      when: clocks_wanted and lookup('warren.load.cluster').ours
