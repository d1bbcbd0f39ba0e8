---
# Runs on every host. Each fault is undone by its watchdog process or, if the watchdog was killed, from the fault's saved record.
- name: Skip a host that has had no fault
  ansible.builtin.meta: end_role
  when: lookup('warren.load._run', 'faults_to_undo') | length == 0

- name: Undo the faults of earlier runs
  warren.load.fault:
    state: undone
    dir: "{{ lookup('warren.load._run', 'faults_to_undo')[0] }}"
  # On an unreachable host, the fault's watchdog process undoes the fault without being asked.
  ignore_unreachable: true
