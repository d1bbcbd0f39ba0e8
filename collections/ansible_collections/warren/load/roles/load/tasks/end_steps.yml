---
- name: Clean up after the load
  block:
    - name: Remove what this run created
      warren.load._run: {stage: end_steps}
      register: load_step_started

    - name: Skip the rest once the cleanup has ended
      ansible.builtin.meta: end_role
      when: load_step_started.next is not defined

    - name: Continue the cleanup
      ansible.builtin.include_tasks: ask_hosts.yml
  rescue:
    - name: Record the error
      warren.load._run: {stage: record_error}
