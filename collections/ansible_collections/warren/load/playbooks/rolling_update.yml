---
# Replaces the replicas of every service with a rolling update. -e warren_load_update_image=IMAGE sets the new image.
- name: Test a rolling update
  ansible.builtin.import_playbook: load.yml
  vars: {load_scenario: rolling-update}
