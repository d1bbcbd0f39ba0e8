---
# Waits until booting hosts answer over SSH. Hosts that never answer are tolerated if enough remain for a cluster.
- name: Wait for the hosts
  hosts: "{{ (groups['managers'] | default([])) + (groups['workers'] | default([])) + (groups['generators'] | default([])) }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  vars:
    hosts_answer_deadline: "{{ lookup('warren.load._hosts').answer_deadline }}"
  tasks:
    - name: Skip hosts without SSH
      ansible.builtin.meta: end_host
      when: ansible_check_mode or lookup('warren.load._connection').plugin != 'ssh'

    - name: Wait for SSH
      ansible.builtin.wait_for_connection:
        sleep: 2
        connect_timeout: 10
        timeout: "{{ hosts_answer_deadline | int }}"
      # With pipelining, a broken pipe can hide why ssh ended.
      vars: {ansible_pipelining: false}
      register: hosts_answer_host
      failed_when: false

    - name: Check that enough hosts answer
      ansible.builtin.import_role:
        name: warren.load.cluster
        tasks_from: hosts/report_unreachable
        rolespec_validate: false
      run_once: true
