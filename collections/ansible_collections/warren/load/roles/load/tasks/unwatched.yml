---
- name: Stop this host's sampler
  ansible.builtin.import_tasks: cleanup/stop_samplers.yml
