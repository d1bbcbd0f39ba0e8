---
# Runs the scenario step in the variable load_step. After a failure, the later steps are skipped.
- name: Run the step
  block:
    - name: Start the step
      ansible.builtin.import_tasks: start_step.yml
  rescue:
    - name: Record the error
      warren.load._run: {stage: record_error}
      register: load_step_error

    - name: Kill the processes of a task that timed out
      warren.load._call:
        call: _kill_step
        step: "{{ lookup('warren.load._run', 'run_id') }}/{{ load_step.key }}"
        seconds: "{{ load_step_error.seconds }}"
      loop: "{{ load_step_error.timed_out_on | default([]) }}"
      delegate_to: "{{ item }}"
      become: "{{ load_step_error.become }}"
      ignore_unreachable: true
      failed_when: false
