---
- name: Watch the processes
  ansible.builtin.import_tasks: run/watch.yml
  when: not load_watched_apart | default(false)

- name: Prepare the load
  ansible.builtin.import_tasks: run/prepare.yml

- name: Publish the released variables
  ansible.builtin.import_tasks: released/variables.yml
