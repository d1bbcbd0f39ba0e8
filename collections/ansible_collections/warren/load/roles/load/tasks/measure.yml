---
- name: Watch the processes
  ansible.builtin.import_tasks: run/watch.yml
  when: not load_watched_apart | default(false)

- name: Prepare the load
  ansible.builtin.import_tasks: run/prepare.yml

- name: Run the scenario
  ansible.builtin.import_tasks: run/lane.yml

- name: Clean up after the load
  ansible.builtin.import_tasks: run/cleanup.yml

- name: Publish the released variables
  ansible.builtin.import_tasks: released/variables.yml
