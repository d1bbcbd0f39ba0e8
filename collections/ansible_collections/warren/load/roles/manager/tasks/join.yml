---
- name: Check that a manager runs
  ansible.builtin.fail:
    msg: No manager of the cluster is running, so {{ inventory_hostname }} cannot join.
  when:
    - manager_running | length == 0
    - not ansible_check_mode

- name: Find the leader
  warren.load.cluster_info:
    managers: "{{ manager_cluster.connection.managers | selectattr('name', 'in', manager_running) | list }}"
    dialect: "{{ manager_cluster.dialect }}"
    tls: "{{ manager_cluster.tls }}"
    ca_file: "{{ manager_cluster.ca_file | default(omit, true) }}"
    wait_for: {leader: true}
    timeout: 20
  register: manager_info
  run_once: true
  delegate_to: "{{ manager_cluster.generator }}"
  vars:
    ansible_python_interpreter: "{{ manager_cluster.python }}"
  when:
    - manager_missing | length > 0
    - not ansible_check_mode

- name: Get a join token from the leader
  # Use raw to avoid starting Python on the host.
  warren.load._framed:
    module: ansible.builtin.raw
    arguments:
      _raw_params: >-
        HOME={{ manager_home | quote }} {{ manager_program | map('quote') | join(' ') }} cluster join-token manager
        --manager {{ manager_leader_address | quote }}
        {{ '' if manager_cluster.binary else manager_token_flags | map('quote') | join(' ') }}
  register: manager_token
  until: manager_token.rc | default(1) == 0
  retries: 5
  delay: 1
  run_once: true
  changed_when: false
  no_log: true
  vars:
    manager_leader: "{{ manager_info.leader | default('', true) }}"
  when:
    - manager_missing | length > 0
    - not ansible_check_mode

- name: Join the cluster
  warren.load.process:
    name: "{{ inventory_hostname }}"
    argv: >-
      {{ manager_program + ['manager', 'join', '--leader', manager_leader_address] + manager_token_flags + manager_addresses + manager_flags }}
    secrets: "{{ manager_token_flags[1:] if manager_cluster.binary else [] }}"
    environment: "{{ {'HOME': manager_home} | combine(manager_cluster.environment) }}"
    directories: ["{{ manager_home }}"]
    chdir: "{{ manager_cluster.node_dir }}"
    pid_file: "{{ manager_pid_file }}"
    log_file: "{{ manager_log_file }}"
    labels: "{{ manager_labels }}"
    on_change: keep
    wipe: "{{ manager_wipe }}"
    unused: "{{ manager_unused }}"
    wipe_labels: {run: "yes"}
    free_ports: "{{ manager_free_ports }}"
    port_remedies: "{{ manager_port_remedies }}"
    writes: "{{ binary_program.writes | default([]) if manager_cluster.binary else [] }}"
    unit: "{{ manager_unit }}"
    ready_pattern: gRPC API listening on
    ready_ports: ["{{ manager_cluster.me.api_address }}"]
    ready_timeout: 60
  register: manager_joined
  # Retry, because Warren waits only 30 s for a slow leader.
  until: manager_joined.log_tail | default([]) | last | default('') is not search('DeadlineExceeded')
  retries: 2
  delay: 1
  # Join one manager at a time, because Raft adds only one voter at a time.
  throttle: 1
  vars:
    manager_leader: "{{ manager_info.leader | default('', true) }}"
  when: not manager_founds
