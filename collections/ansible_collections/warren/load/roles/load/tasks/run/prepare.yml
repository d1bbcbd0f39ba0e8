---
- name: Prepare the load
  block:
    - name: Check the cluster and plan the run
      warren.load._run: {stage: prepare}

    - name: Tell the profilers that the load begins
      ansible.builtin.import_tasks: run/signal_profilers.yml
  rescue:
    - name: Record the error
      ansible.builtin.import_tasks: run/record_error.yml
