---
# Collects the processes and logs of all hosts in parallel. With cluster_evidence_dir, it also fetches them as an archive.
- name: Create the folder for logs
  warren.load._call:
    call: _state_folder
    path: "{{ cluster_evidence_dir }}"
  delegate_to: localhost
  connection: local
  changed_when: false
  failed_when: false  # as on a full disk; the logs are then not fetched
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  when: cluster_only_logs | default(false)

- name: Inspect the processes and logs of the host
  warren.load.evidence:
    processes: "{{ cluster_own_processes }}"
    path: "{{ cluster_settings.dir }}"
    fetch_to: "{{ cluster_evidence_dir ~ '/' ~ inventory_hostname ~ '.tar.gz' if cluster_evidence_dir | default('') else omit }}"
    _cluster: "{{ omit if cluster_settings.sandbox or cluster_settings.endpoint else cluster_settings.managers | map(attribute='api_address') | list }}"
    only_logs: "{{ cluster_only_logs | default(false) }}"
  register: cluster_seen
  failed_when: false
  ignore_unreachable: true
  changed_when: false
  check_mode: false
  vars:
    cluster_settings: "{{ lookup('warren.load.cluster') }}"
    cluster_own_processes: >-
      {{ (cluster_settings.samplers | selectattr('host', 'equalto', inventory_hostname) | map(attribute='processes') | flatten) }}
  when: cluster_own_processes | length > 0
