---
- name: Forget the errors and results of an earlier load
  ansible.builtin.set_fact: {load_trouble: "", load_broken: {}, load_preflight: {}, load_planned: {}, load_records: {}, load_cleanup: {}}

- name: Prepare the load
  block:
    - name: Check the cluster and plan the run
      warren.load._run: {stage: prepare}

    - name: Watch the processes, unless a play over all hosts has done that
      when: not load_watched_apart | default(false) and lookup('warren.load._run', 'planned')
      block:
        - name: Watch the processes
          ansible.builtin.import_tasks: run/watch.yml

        - name: Check that the images were pulled
          warren.load._run: {stage: check_pulls}

    - name: Tell the profilers that the load begins
      ansible.builtin.import_tasks: run/signal_profilers.yml
  rescue:
    - name: Record the error
      ansible.builtin.import_tasks: run/record_error.yml

- name: Publish the released variables
  ansible.builtin.import_tasks: released/variables.yml
