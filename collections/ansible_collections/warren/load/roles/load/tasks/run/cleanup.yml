---
- name: Clean up after the load
  block:
    - name: Remove what this run created
      warren.load._run: {stage: end_steps}
      register: load_step_started

    - name: Continue the cleanup
      ansible.builtin.include_tasks: run/ask_hosts.yml
      when: load_step_started.next is defined
  rescue:
    # No import of record_error.yml: this file is also included, and no path to it works both ways on ansible-core 2.19.0.
    - name: Record the error
      warren.load._run: {stage: record_error}
