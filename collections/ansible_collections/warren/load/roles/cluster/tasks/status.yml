---
# Prints a table of the cluster's nodes. Changes nothing.
- name: Report that the sandbox is not running
  ansible.builtin.debug:
    msg: >-
      {{ 'The sandbox %s is not running: playbook cluster-up starts it.' | format(cluster_settings.name) if cluster_settings.lost_nodes | length == 0 else
         'The sandbox %s runs, but the pid files of %s are gone: playbook cluster-down deletes it with its services.'
         | format(cluster_settings.name, cluster_settings.lost_nodes | join(', ')) }}
  vars:
    cluster_settings: "{{ lookup('warren.load.cluster') }}"
  when:
    - cluster_settings.sandbox
    - cluster_settings.running_managers | length == 0

- name: Inspect the cluster
  when: not cluster_settings.sandbox or cluster_settings.running_managers | length > 0
  vars:
    cluster_settings: "{{ lookup('warren.load.cluster') }}"
  block:
    - name: Ask the cluster for its state
      warren.load.cluster_info:
        managers: "{{ cluster_settings.connection.managers }}"
        dialect: "{{ cluster_settings.connection.dialect }}"
        tls: "{{ cluster_settings.connection.tls }}"
        ca_file: "{{ cluster_settings.connection.ca_file }}"
        tls_name: "{{ cluster_settings.connection.tls_name }}"
        client_cert_file: "{{ cluster_settings.connection.client_cert_file }}"
        client_key_file: "{{ cluster_settings.connection.client_key_file }}"
        pin_file: "{{ cluster_settings.connection.pin_file }}"
        follow_unlisted: "{{ cluster_settings.connection.follow_unlisted }}"
      register: cluster_state
      check_mode: false
      vars:
        ansible_python_interpreter: "{{ cluster_settings.python }}"

    - name: Show the status
      ansible.builtin.debug:
        msg: "{{ lookup('ansible.builtin.template', 'status.txt.j2') }}"
      vars:
        cluster_processes: >-
          {{ hostvars.values() | selectattr('cluster_seen', 'defined') | map(attribute='cluster_seen') | selectattr('seen', 'defined')
             | map(attribute='seen.processes') | flatten }}
        cluster_on_hosts: >-
          {{ dict(cluster_lookers | zip(cluster_lookers | map('extract', hostvars, ['cluster_seen', 'seen', 'containers']))) }}
        cluster_lookers: >-
          {{ hostvars | dict2items | selectattr('value.cluster_seen', 'defined') | selectattr('value.cluster_seen.seen', 'defined')
             | selectattr('value.cluster_seen.seen.containers') | map(attribute='key') | list }}

    - name: Check that the managers keep strangers out
      ansible.builtin.fail:
        msg: "{{ cluster_unguarded.what }} {{ cluster_unguarded.remedy }}"
      vars:
        cluster_unguarded: "{{ lookup('warren.load._run', 'unguarded') }}"
      when: cluster_unguarded | length > 0
