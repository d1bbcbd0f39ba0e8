---
- name: Install the Warren program
  ansible.builtin.import_role:
    name: warren.load.binary
    rolespec_validate: false

# A worker stays connected to one manager, which must be the leader.
- name: Find the leader
  warren.load.cluster_info:
    wait_for: {leader: true}
    timeout: 30
  module_defaults: {group/warren.load.load: "{{ worker_cluster.connection }}"}
  register: worker_info
  run_once: true
  delegate_to: "{{ worker_cluster.generator }}"
  vars:
    ansible_python_interpreter: "{{ worker_cluster.python }}"
  when: not ansible_check_mode

- name: Read the tokens that the first manager printed
  warren.load._framed:
    module: ansible.builtin.raw
    arguments:
      _raw_params: head -n 2000 {{ worker_cluster.first_manager_dir | quote }}/log | grep -aoE '[0-9a-f]{64}'
  register: worker_printed
  changed_when: false
  failed_when: false
  delegate_to: "{{ worker_first_manager }}"
  run_once: true
  no_log: true
  when:
    - worker_program.dialect == 'containers'
    - not ansible_check_mode

# Ask for a new join token, because the one that the manager printed at startup expires after a day.
# If Warren refuses to issue a new token, the worker joins with the token printed at startup.
- name: Get a new join token
  warren.load._call:
    call: _join_token
    printed: "{{ worker_printed.stdout_lines | default([]) }}"
  module_defaults: {warren.load._call: "{{ worker_cluster.connection }}"}
  register: worker_issued
  failed_when: false
  run_once: true
  no_log: true
  delegate_to: "{{ worker_cluster.generator }}"
  vars:
    ansible_python_interpreter: "{{ worker_cluster.python }}"
  when:
    - worker_program.dialect == 'containers'
    - not ansible_check_mode

- name: Start the worker
  warren.load._call:
    call: _join
    name: "{{ inventory_hostname }}"
    argv: "{{ worker_argv + (['--token', worker_new_token] if worker_program.dialect == 'containers' else []) }}"
    # The token that the manager printed at startup identifies the cluster, so only a new cluster restarts the worker.
    compared_argv: "{{ worker_argv + (['--token', worker_token] if worker_program.dialect == 'containers' else []) }}"
    secrets: "{{ [worker_token, worker_new_token] if worker_program.dialect == 'containers' else [] }}"
    environment: "{{ {'HOME': worker_home} | combine(worker_cluster.environment) }}"
    directories: ["{{ worker_home }}"]
    chdir: "{{ worker_cluster.worker_dir }}"
    pid_file: "{{ worker_cluster.worker_dir }}/pid.json"
    log_file: "{{ worker_log_file }}"
    labels:
      role: worker
      run: "{{ worker_for_run }}"
      sha256: "{{ worker_program.sha256 | default('') }}"
      memory_profile_rate: "{{ worker_cluster.memory_profile_rate }}"
      manager: "{{ worker_leader.api_address }}"
      cpu: "{{ worker_cpu }}"
      memory: "{{ worker_memory }}"
    # After a change of leader the worker is restarted, as the old leader refuses its heartbeats.
    on_change: restart
    # Keep the `run` label, so that a worker that was running before a load test is not stopped after the test.
    kept_labels: [run]
    # Remove the certificates of a previous cluster: the worker would present them, and the manager would reject them.
    wipe: ["{{ worker_data_dir }}", "{{ worker_home }}"]
    writes: [/run/containerd/containerd.sock]
    _isolation: "{{ 'worker' if worker_program.dialect == 'containers' else 'none' }}"
    _embedded_containerd: "{{ lookup('warren.load._run', 'embedded_containerd') }}"
    _peers: "{{ worker_cluster.managers | map(attribute='api_address') | list }}"
    port_remedies:
      127.0.0.1:6060: take another host into the group workers, as the program of warren_load_binary has no other port for profiles
    unit: "warren-load-{{ worker_cluster.name }}-{{ worker_cluster.worker_dir | basename }}"
    # The next task decides whether the worker is ready. Either sign only lets the next worker begin sooner:
    # Warren serves profiles once it has registered, and exits if one of its two calls takes 10 s.
    _confirmed_later: true
    ready_ports: ["127.0.0.1:6060"]
    ready_pattern: Worker is running
    ready_timeout: 25
  register: worker_start
  vars:
    worker_argv: >-
      {{ [worker_program.path, 'worker', 'start', '--node-id', inventory_hostname, '--manager', worker_leader.api_address,
          '--data-dir', worker_data_dir, '--cpu', worker_cpu | string, '--memory', worker_memory | string, '--enable-pprof']
         + (['--external-containerd'] if '--external-containerd' in worker_program.flags else []) }}
    worker_new_token: "{{ worker_issued.token | default(worker_token, true) }}"
    worker_leader: >-
      {{ worker_cluster.managers | selectattr('name', 'equalto', worker_info.leader | default(worker_first_manager, true)) | first }}
    worker_token: "{{ worker_printed.stdout_lines[0] | default('unknown') }}"

- name: Wait for a registration or heartbeat of each new worker
  warren.load._call:
    call: _joined
    role: worker
    nodes: "{{ worker_new }}"
    registered: "{{ worker_info['_registered'] }}"
  module_defaults: {warren.load._call: "{{ worker_cluster.connection }}"}
  register: worker_members
  run_once: true
  delegate_to: "{{ worker_cluster.generator }}"
  vars:
    ansible_python_interpreter: "{{ worker_cluster.python }}"
    worker_new: >-
      {{ ansible_play_batch | zip(ansible_play_batch | map('extract', hostvars, ['worker_start', 'started']) | map('default', false))
         | selectattr(1) | map('first') | list }}
  when: worker_new | length > 0

- name: Give up on a worker that has not joined
  warren.load._call:
    call: _process
    name: "{{ inventory_hostname }}"
    state: stopped
    pid_file: "{{ worker_cluster.worker_dir }}/pid.json"
    log_file: "{{ worker_log_file }}"
    wipe: ["{{ worker_data_dir }}", "{{ worker_home }}"]
    _failure: "{{ inventory_hostname }} started, but the cluster has seen no registration or heartbeat of it since."
  when: inventory_hostname in worker_members.absent | default([])
