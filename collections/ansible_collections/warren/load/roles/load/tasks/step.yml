---
# One step, load_step. A failure is remembered, and the steps after it are skipped.
- name: Run the step
  module_defaults: {group/warren.load.load: "{{ load_cluster.connection }}"}
  block:
    - name: Begin the step
      warren.load._step:
        state: begun
        step: "{{ load_step }}"
      register: load_step_begun

    - name: Run the module or the task file of the step
      ansible.builtin.include_tasks: "{{ 'step_tasks.yml' if load_step.tasks else 'step_module.yml' }}"
      when: load_step_begun.runs
  rescue:
    - name: Remember the error of the step
      ansible.builtin.set_fact:
        load_trouble: "{{ load_trouble or load_failure }}"
        load_broken: "{{ load_broken | combine({load_step.id: load_failure}) }}"
        load_step_result: "{{ {} if load_step.tasks else ansible_failed_result }}"
      vars:
        load_failure: >-
          {{ ('Step ' ~ load_step.id ~ ' failed in task "' ~ ansible_failed_task.name | default(ansible_failed_task.action, true) ~ '": '
              if load_step.phase == 'tasks' else '')
             ~ ('no_log hides why' if load_step.tasks and ansible_failed_task.no_log else ansible_failed_result.msg | default('unknown', true)) }}

- name: Keep the record of the step
  ansible.builtin.set_fact:
    load_records: "{{ load_records | combine({load_step.key: load_step_result}) }}"
    "load_{{ load_step.phase }}": "{{ load_step_result }}"  # noqa: var-naming[no-jinja]
  when: load_step_begun.runs | default(true)

- name: Wait for the steps beside this one
  when: load_step.beside != '' or load_step.companions | length > 0
  ansible.builtin.include_tasks: step_join.yml
