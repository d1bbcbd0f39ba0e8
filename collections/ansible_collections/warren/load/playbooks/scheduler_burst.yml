---
# The guide's Test Scheduler Performance: 100 creates at once. -e services=200 -e replicas=10 makes another burst, -e scale=medium another sandbox.
- name: Test the scheduler with a burst of creates
  ansible.builtin.import_playbook: load.yml
  vars: {load_scenario: scheduler-burst}
