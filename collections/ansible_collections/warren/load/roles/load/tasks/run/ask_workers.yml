---
# Asks the workers' hosts why no container is running yet. The step's module keeps running in the background.
- name: Show the progress of containerd
  warren.load._run:
    stage: ask_worker
    host: "{{ item }}"
  loop: "{{ load_step_started.workers }}"
  delegate_to: "{{ item }}"
  ignore_unreachable: true

- name: Continue to wait for the containers
  ansible.builtin.include_tasks: run/start_step.yml
