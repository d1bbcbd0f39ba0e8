---
- name: Prepare the load
  block:
    - name: Check the cluster and plan the run
      warren.load._run: {stage: prepare}

    - name: Skip the rest without profilers
      ansible.builtin.meta: end_role
      when: lookup('warren.load._run', 'profilers_to_signal') | length == 0

    - name: Tell the profilers that the load begins
      warren.load.profile:
        state: load
        dir: "{{ item.dir }}"
      loop: "{{ lookup('warren.load._run', 'profilers_to_signal') }}"
      loop_control: {label: "{{ item.host }}"}
      delegate_to: "{{ item.host }}"
      changed_when: false
      # Ignore failures here, because missing profiles are reported when the profiles are collected.
      ignore_unreachable: true
      failed_when: false
  rescue:
    - name: Record the error
      warren.load._run: {stage: record_error}
