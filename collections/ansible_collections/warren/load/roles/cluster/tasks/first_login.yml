---
# Logs in to a cloud's first manager, so that a wrong key or firewall rule is found while only that host is billed.
# cluster_first_login has ssh_from (the networks that the firewall admits) and pending (the number of hosts still to create).
- name: Add the first manager to the inventory
  ansible.builtin.meta: refresh_inventory

- name: Check that the inventory has a manager
  ansible.builtin.fail:
    msg: >-
      A manager is running and costs money, but the inventory's group managers is empty: correct the filters and groups in the inventory and run
      hosts-up again, or run hosts-down.
  when: groups['managers'] | default([]) | length == 0

- name: Log in before creating more hosts
  vars:
    cluster_first_host: "{{ groups['managers'] | first }}"
  block:
    - name: Log in to the first manager
      ansible.builtin.wait_for_connection:
        sleep: 2
        timeout: "{{ lookup('warren.load._hosts').answer_deadline | int }}"
      delegate_to: "{{ cluster_first_host }}"
      # Override the connection and the Python, because the play runs on the controller.
      connection: ssh
      vars:
        ansible_python_interpreter: "{{ hostvars[cluster_first_host].ansible_python_interpreter | default('auto_silent') }}"
        # With pipelining, a broken pipe can hide why ssh ended.
        ansible_pipelining: false
      register: cluster_first_login_result
      failed_when: false

    - name: Check that the login worked
      ansible.builtin.fail:
        msg: "{{ lookup('warren.load._cloud_hosts', _login=cluster_first_login | combine(cluster_first_login_attempt)).sentence }}"
      vars:
        cluster_first_login_attempt:
          host: "{{ cluster_first_host }}"
          user: "{{ lookup('warren.load._connection', cluster_first_host).user }}"
          error: "{{ cluster_first_login_result.msg }}"
          running: "{{ ['managers', 'workers', 'generators'] | select('in', groups) | map('extract', groups) | flatten | unique | length }}"
      when: cluster_first_login_result.msg | default('', true) | length > 0
