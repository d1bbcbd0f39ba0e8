---
# Doubles the replicas of every service, then restores them. -e warren_load_scale_to=10 sets another count.
- name: Resize the services
  ansible.builtin.import_playbook: load.yml
  vars: {load_scenario: scale}
