---
- name: Judge and report
  block:
    - name: Judge the run and write the results
      warren.load._run: {stage: conclude}
      register: _load_concluded

    - name: Skip the logs of a green run
      ansible.builtin.meta: end_role
      when: _load_concluded.hosts is not defined

    - name: Keep the logs of a red run
      ansible.builtin.include_tasks: keep_logs.yml
  rescue:
    - name: Record the error
      warren.load._run: {stage: record_error}
