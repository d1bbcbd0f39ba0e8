---
- name: Judge and report
  block:
    - name: Judge the run and write the results
      warren.load._run: {stage: conclude}
      register: _load_concluded

    - name: Keep the logs of a red run
      ansible.builtin.include_tasks: run/keep_logs.yml
      when: _load_concluded.hosts is defined
  rescue:
    - name: Record the error
      ansible.builtin.import_tasks: run/record_error.yml
