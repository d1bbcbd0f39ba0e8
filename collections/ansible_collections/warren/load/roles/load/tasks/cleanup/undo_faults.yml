---
# Runs on every host. A live watchdog undoes its own fault; the fault of a killed one is undone from its record.
- name: Undo the faults of earlier runs
  warren.load.fault:
    state: undone
    dir: "{{ item.dir | dirname | dirname }}/faults"
  loop: "{{ load_cluster.samplers | selectattr('host', 'equalto', inventory_hostname) | list }}"
  loop_control: {label: "{{ item.host }}"}
  # On a host that cannot be reached, the fault undoes itself.
  ignore_unreachable: true
