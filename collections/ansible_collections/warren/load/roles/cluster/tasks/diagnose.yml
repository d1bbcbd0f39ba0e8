---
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
  # An error from the cluster is part of the diagnosis, not a failure.
  failed_when: false
  vars:
    cluster_settings: "{{ lookup('warren.load.cluster') }}"
    ansible_python_interpreter: "{{ cluster_settings.python }}"

- name: Diagnose the cluster
  warren.load.diagnose:
    managers: "{{ cluster_settings.manager_hosts }}"
    workers: "{{ cluster_settings.worker_hosts }}"
    hosts: >-
      {{ dict(cluster_settings['_read_only'] | map(attribute='host') | product([{'skipped': true, '_listed': true}]))
         | combine(dict(cluster_looked | zip(cluster_looked | map('extract', hostvars, 'cluster_seen'))))
         | combine(dict(cluster_looked | zip(cluster_logins)), recursive=true) }}
    cluster: "{{ cluster_state }}"
    real_workers: "{{ cluster_settings.worker_hosts | difference(cluster_settings.hollow_hosts) | length > 0 }}"
    provider: "{{ lookup('warren.load._setting', 'provider') }}"
    _ours: "{{ cluster_settings.ours }}"
    _embedded: "{{ cluster_settings['_embedded'] }}"
    _endpoint: "{{ cluster_settings.endpoint | length > 0 }}"
    _unguarded: "{{ lookup('warren.load._run', 'unguarded') }}"
    folder: "{{ cluster_evidence_dir }}"
  register: cluster_diagnosis
  vars:
    cluster_settings: "{{ lookup('warren.load.cluster') }}"
    cluster_logins: >-
      {{ cluster_looked | map('extract', hostvars) | map(attribute='cluster_login', default={}) | map('dict2items')
         | map('selectattr', 'key', 'equalto', '_trouble') | map('list') | map('items2dict') | list }}
    cluster_looked: >-
      {{ cluster_settings.samplers | map(attribute='host') | select('in', hostvars)
         | select('in', hostvars | dict2items | selectattr('value.cluster_seen', 'defined') | map(attribute='key')) | list }}

- name: Show the diagnosis
  ansible.builtin.debug:
    msg: "{{ cluster_diagnosis.text }}\n\nLogs, metrics, goroutines and disk state: {{ cluster_diagnosis.archive }}"

- name: Check that no problem was found
  ansible.builtin.fail:
    msg: >-
      {{ cluster_diagnosis.findings | length }} problem{{ 's' if cluster_diagnosis.findings | length > 1 else '' }} found. The first:
      {{ cluster_diagnosis.findings[0].what }}
  when: cluster_diagnosis.findings | length > 0
