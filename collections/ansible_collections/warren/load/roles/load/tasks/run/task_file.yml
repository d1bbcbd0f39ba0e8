---
- name: Publish the released variables
  # Relative to this file, or ansible-core 2.19.0 crashes.
  ansible.builtin.import_tasks: ../released/variables.yml

- name: Run the task file of the step
  ansible.builtin.include_tasks:
    file: "{{ load_step.tasks }}"
    apply:
      timeout: "{{ load_step.timeout | int if load_step.phase == 'tasks' else 0 }}"
      # If a task times out, step.yml finds its processes by this variable.
      environment: {WARREN_LOAD_STEP: "{{ load_run_id }}/{{ load_step.key }}"}
      module_defaults: {group/warren.load.load: "{{ load_cluster.connection }}"}
      # Skip the remaining tasks if Ansible dropped this host and playbooks/_steps.yml restored it.
      when: not lookup('warren.load._run', 'dropped')

- name: Record the measurements of the step
  warren.load._run: {stage: finish_task_file}
