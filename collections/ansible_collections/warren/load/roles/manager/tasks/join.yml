---
- name: Find out how the running managers were started
  warren.load._call:
    call: _process
    name: "{{ inventory_hostname }}"
    state: queried
    pid_file: "{{ manager_pid_file }}"
  register: manager_member
  check_mode: false
  when: manager_asks and inventory_hostname in manager_found_running and manager_missing | length > 0

- name: Refuse to add managers to a running cluster with TLS
  ansible.builtin.fail:
    msg: >-
      The running cluster cannot grow to {{ manager_cluster.manager_hosts | length }} managers, because a failed join can cost it its quorum: set
      warren_load_managers={{ manager_sizes | min }}. {{ lookup('warren.load._run', 'replacement_advice') }}
  vars:
    manager_sizes: >-
      {{ (manager_cluster.running + manager_running | map('extract', hostvars, 'manager_member') | map('default', {}) | list)
         | selectattr('labels.managers', 'defined') | selectattr('labels.dialect', 'equalto', 'containers')
         | map(attribute='labels.managers') | map('int') | list }}
  when:
    - manager_missing | length > 0
    - manager_sizes | select('lt', manager_cluster.manager_hosts | length) | list | length > 0

- name: Get a join token from the leader
  warren.load._call:
    call: _join_token
    role: manager
    printed: "{{ hostvars[manager_running[0]].manager_printed.stdout_lines | default([]) }}"
  module_defaults: {warren.load._call: "{{ _manager_connection }}"}
  register: manager_token
  run_once: true
  failed_when: false
  no_log: true
  delegate_to: "{{ manager_cluster.generator }}"
  vars:
    ansible_python_interpreter: "{{ manager_cluster.python }}"
  when:
    - manager_running | length > 0
    - manager_missing | length > 0
    - not ansible_check_mode

- name: Check that the manager can join
  ansible.builtin.fail:
    msg: >-
      {{ '%s got no join token. %s' | format(inventory_hostname, manager_token.msg | default('')) if manager_running
         else 'No manager of the cluster is running, so %s cannot join.' | format(inventory_hostname) }}
  when:
    - manager_token.token is not defined
    - inventory_hostname in manager_missing
    - not ansible_check_mode

- name: Join the cluster
  warren.load._call:
    call: _process
    name: "{{ inventory_hostname }}"
    argv: >-
      {{ manager_program + ['manager', 'join', '--leader', manager_leader_address] + manager_token_flags + manager_addresses
         + manager_flags | reject('in', binary_program['_not_for_join'] | default([])) | list }}
    files: "{{ {} if manager_cluster.binary else {_manager_token_file: manager_token.token | default('unknown') | b64encode} }}"
    # Since v1.1, `manager join` may expect the CLI's certificate in its home.
    _before: >-
      {{ ['env', 'HOME=' ~ manager_home] + manager_program + ['init', '--manager', manager_leader_address] + manager_token_flags
         if manager_cluster.tls == 'tls' else [] }}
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
    _isolation: "{{ _manager_isolation }}"
    _embedded_containerd: "{{ lookup('warren.load._run', 'embedded_containerd') }}"
    _peers: "{{ _manager_peers }}"
    unit: "{{ manager_unit }}"
    ready_ports: ["{{ manager_cluster.me.api_address }}"]
    ready_timeout: "{{ _manager_start.ready_timeout }}"
  register: manager_joined
  # Retry, because Warren waits only 30 s for a slow leader.
  until: manager_joined.log_tail | default([]) | last | default('') is not search('DeadlineExceeded')
  retries: 2
  delay: 1
  # Join one manager at a time, because Raft adds only one voter at a time.
  throttle: 1
  vars:
    manager_leader: "{{ manager_token.leader | default('', true) }}"
  when: not manager_founds

# A simulated manager opens its API only after it has joined.
- name: Wait until the new managers follow the leader
  warren.load._call:
    call: _joined
    role: manager
    nodes: "{{ manager_new }}"
  module_defaults: {warren.load._call: "{{ manager_cluster.connection }}"}
  register: manager_members
  run_once: true
  delegate_to: "{{ manager_cluster.generator }}"
  vars:
    ansible_python_interpreter: "{{ manager_cluster.python }}"
    manager_new: >-
      {{ ansible_play_batch | zip(ansible_play_batch | map('extract', hostvars, ['manager_joined', 'started']) | map('default', false))
         | selectattr(1) | map('first') | list }}
  when: manager_cluster.binary != '' and manager_new | length > 0

- name: Give up on a manager that has not joined
  warren.load._call:
    call: _process
    name: "{{ inventory_hostname }}"
    state: stopped
    pid_file: "{{ manager_pid_file }}"
    log_file: "{{ manager_log_file }}"
    wipe: "{{ manager_unused }}"
    _failure: "{{ inventory_hostname }} started, but did not become a member of the cluster."
  when: inventory_hostname in manager_members.absent | default([])
