---
# Runs on every host. Each fault is undone by its watchdog process or, if the watchdog was killed, from the fault's saved record.
- name: Undo the faults of earlier runs
  warren.load.fault:
    state: undone
    dir: "{{ item.dir | dirname | dirname }}/faults"
  loop: "{{ load_cluster.samplers | selectattr('host', 'equalto', inventory_hostname) | list }}"
  loop_control: {label: "{{ item.host }}"}
  # On an unreachable host, the fault's watchdog process undoes the fault without being asked.
  ignore_unreachable: true
