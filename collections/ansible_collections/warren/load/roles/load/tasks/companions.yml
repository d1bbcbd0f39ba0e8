---
- name: Add hosts for probes, recovery and faults
  warren.load.companion:
    name: "{{ item.name }}"
    groups: [generators, warren_load_companions]
    variables:
      load_part: "{{ item.part }}"
      load_run_id: "{{ load_run_id }}"
      load_trouble: ""
      load_broken: {}
  changed_when: false
  no_log: true
  loop:
    - {name: probes, part: probing}
    - {name: recovery, part: recovering}
    - {name: faults, part: faulting}
  loop_control: {label: "{{ item.name }}"}
  when: load_trouble == '' and not ansible_check_mode
