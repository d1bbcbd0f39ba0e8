---
# Private. Runs one side of one round of ab.yml, which has checked the settings and starts this playbook in new namespaces.
- name: Run one side of a round
  hosts: generators[0]
  strategy: ansible.builtin.linear
  gather_facts: false
  tags: [always]
  tasks:
    - name: Run the load test
      ansible.builtin.import_role:
        name: warren.load.load
        tasks_from: run/side
        rolespec_validate: false
