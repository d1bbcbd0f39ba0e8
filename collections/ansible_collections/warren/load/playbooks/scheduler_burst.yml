---
# Creates 100 services at once, as in "Test Scheduler Performance" in Warren's load testing guide.
# Change the size of the burst with -e services=200 -e replicas=10, and the size of the sandbox with -e scale=medium.
- name: Test the scheduler with a burst of creates
  ansible.builtin.import_playbook: load.yml
  vars: {load_scenario: scheduler-burst}
