---
# Before anything is changed: can every possible target be hit, and is no other fault active?
- name: Check whether the fault can be injected
  warren.load.fault:
    state: queried
    dir: "{{ item.dir }}"
  module_defaults:
    warren.load.fault: "{{ item.ask }}"
  register: load_fault_asked
  loop: "{{ load_fault.candidates | default([]) | selectattr('host', 'equalto', inventory_hostname) | list }}"
  loop_control: {label: "{{ item.name }}"}
  # A host that cannot be reached is for preflight to judge.
  ignore_unreachable: true
  failed_when: false
  when: not ansible_check_mode
