---
# The released name of _collect_samples.yml.
- name: Collect what the hosts recorded
  ansible.builtin.import_playbook: _collect_samples.yml
