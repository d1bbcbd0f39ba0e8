---
- name: Inject all faults
  block:
    - name: Inject one fault after another
      ansible.builtin.include_tasks: phases/fault.yml
      loop: "{{ range(load_cluster.fault.count) | list }}"
      loop_control: {loop_var: load_turn}
      vars:
        # Whole seconds until the one that was hit last is to be over.
        load_fault_left: >-
          {{ [0, load_cluster.fault.seconds - (now(utc=true) - (load_fault_since | to_datetime(load_fault_clock))).total_seconds()] | max
             | round(0, 'ceil') | int }}
        load_fault_clock: "%Y-%m-%d %H:%M:%S.%f"
  rescue:
    - name: Remember the error
      ansible.builtin.include_tasks: remember.yml
  always:
    - name: Return the faults
      ansible.builtin.set_fact:
        load_step_measurements: {rows: "{{ load_fault_rows }}"}

    # A killed process does not come back by itself.
    - name: Record that the faults are over
      ansible.builtin.copy:
        content: >-
          {{ {'lost': load_fault_rows | selectattr('kind', 'equalto', 'kill') | map(attribute='target') | list,
              'silent': load_fault_rows | selectattr('kind', 'in', ['kill', 'pause', 'cut']) | list | length > 0} | to_json }}
        dest: "{{ load_work_dir }}/fault-over"
        mode: "0600"
      changed_when: false
