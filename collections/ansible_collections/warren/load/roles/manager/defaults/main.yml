---
# The cluster's settings, derived from the warren_load_* variables (see role cluster). Set those; do not override this variable.
manager_cluster: "{{ lookup('warren.load.cluster') }}"
manager_program: "{{ [binary_program.path] if manager_cluster.binary else [manager_cluster.python, manager_cluster.simulator] }}"
manager_data_dir: "{{ manager_cluster.node_dir }}/data"
manager_home: "{{ manager_cluster.node_dir }}/home"
manager_pid_file: "{{ manager_cluster.node_dir }}/pid.json"
manager_log_file: "{{ manager_cluster.node_dir }}/log"
# A sandbox's manager always starts with empty folders, because Warren cannot restart on a used data directory.
manager_wipe: "{{ manager_unused if manager_cluster['_embedded'] or manager_cluster.wipe else [] }}"
manager_unused: "{{ [manager_data_dir, manager_home] + ([_manager_disk_dir] if manager_cluster['_embedded'] else []) }}"
# The images of the loop device that holds the data in a run with the fault power_loss.
_manager_disk_dir: "{{ manager_cluster.node_dir }}/disk"
# The ports that must be free before the manager starts.
# A sandbox requires no free ports: without network namespaces, its real managers do without those that are taken.
manager_free_ports: >-
  {{ [] if manager_cluster.sandbox else [manager_cluster.me.raft_address, manager_cluster.me.http_address] + manager_fixed_ports }}
# The ports of ingress and DNS. If they are taken, Warren still starts, and reports that only in its log.
manager_fixed_ports: >-
  {{ ['0.0.0.0:8000', 'udp:127.0.0.11:53'] if manager_cluster.binary != '' and manager_cluster.dialect == 'containers' else [] }}
manager_port_remedies: >-
  {{ {manager_cluster.me.api_address: 'choose other ports with warren_load_port_base'} if manager_cluster.sandbox
     else dict([manager_cluster.me.http_address] | product(['give it another with warren_load_http_address' if manager_cluster.binary == ''
                                                            else manager_fixed_remedy]))
     | combine(dict(manager_fixed_ports | product([manager_fixed_remedy])),
               {manager_cluster.me.api_address: 'give it another with warren_load_api_address',
                manager_cluster.me.raft_address: 'give it another with warren_load_raft_address'}) }}
manager_fixed_remedy: >-
  take another host into the group managers, as the program of warren_load_binary has no other port for this
# A script hides whether its Warren has a socket, so the dialect counts too.
_manager_isolation: >-
  {{ ('sandbox' if manager_cluster.sandbox else 'manager')
     if manager_cluster.binary and (manager_cluster.dialect == 'containers' or binary_program.writes | default([])) else 'none' }}
# Warren's ingress makes gRPC calls to the Raft address.
_manager_peers: >-
  {{ manager_cluster.managers | map(attribute='api_address') | list + manager_cluster.managers | map(attribute='raft_address') | list
     if manager_cluster.binary else [] }}
manager_unit: "{{ '' if manager_cluster.sandbox else 'warren-load-' ~ manager_cluster.name ~ '-' ~ inventory_hostname }}"
# The managers that are running or have just been started.
manager_running: >-
  {{ manager_cluster.running_managers if manager_cluster.sandbox
     else manager_cluster.manager_hosts | select('in', manager_found_running + manager_just_founded) | list }}
manager_found_running: >-
  {{ dict(manager_cluster.manager_hosts | zip(manager_cluster.manager_hosts | map('extract', hostvars, manager_answer) | map('default', {})))
     | dict2items | selectattr('value.running', 'defined') | selectattr('value.running') | map(attribute='key') | list }}
manager_answer: "{{ 'binary_found' if manager_cluster.binary else 'manager_asked' }}"
# Whether each manager's host must report if its manager is running. For a sandbox, the controller reads the pid files itself.
manager_asks: "{{ not manager_cluster.sandbox and manager_cluster.manager_hosts | length > 1 }}"
manager_just_founded: >-
  {{ manager_cluster.manager_hosts[:1]
     if (hostvars[manager_cluster.manager_hosts[0]].manager_founded | default({})).running | default(false) else [] }}
# The first manager initialises the cluster, unless other managers are already running; then it rejoins them.
manager_founds: >-
  {{ inventory_hostname == manager_cluster.manager_hosts[0]
     and manager_running | difference([inventory_hostname]) | length == 0 }}
manager_missing: "{{ manager_cluster.manager_hosts | difference(manager_running) }}"
manager_leader_address: >-
  {{ (manager_cluster.managers | selectattr('name', 'equalto', manager_leader | default(manager_cluster.manager_hosts[0], true)) | first).api_address }}
manager_addresses:
  - --node-id
  - "{{ inventory_hostname }}"
  - --bind-addr
  - "{{ manager_cluster.me.raft_address }}"
  - --api-addr
  # A hybrid node's worker calls the API on loopback.
  - "{{ '0.0.0.0:' ~ manager_cluster.me.api_address.rpartition(':')[2] if manager_cluster['_hybrid'] else manager_cluster.me.api_address }}"
  - --data-dir
  - "{{ manager_data_dir }}"
  - --enable-pprof
manager_flags: "{{ manager_real_flags if manager_cluster.binary else manager_simulator_flags }}"
manager_real_flags: "{{ binary_program.flags | default([]) | reject('in', ['--manager-only'] if manager_cluster['_hybrid'] else []) | list }}"
# The private folder for files that simulated managers share. The simulator's own folder is used, because every simulated manager can see it.
manager_common_dir: "{{ manager_cluster.simulator | dirname }}"
# Warren accepts a join token only on its command line, where other users can read it.
manager_token_flags: >-
  {{ ['--token', manager_token.token | default('unknown')] if manager_cluster.binary else ['--token-file', _manager_token_file] }}
_manager_token_file: "{{ manager_home }}/join-token"
# How the first manager is started, here and in the rounds of a comparison.
# Its API answers before it has made its join tokens, which may still crash it. Before v1.1, it prints none.
_manager_start:
  ready_pattern: "{{ '(?<![0-9a-f])(?<!sha256:)[0-9a-f]{64}(?![0-9a-f])' if manager_cluster.dialect == 'containers' else '' }}"
  ready_timeout: 60
  # Only for the defect start-panic. The faster the CPU generates the CA's key, the more often that happens.
  retries: 7
# The options with which a module reaches the running managers, or all of them if the last one has just died.
_manager_connection: >-
  {{ manager_cluster.connection | combine({'managers': manager_cluster.connection.managers | selectattr('name', 'in', manager_running) | list}
                                          if manager_running else {}) }}
manager_simulator_flags: >-
  {{ manager_cluster['_flags'].manager + ['--http-addr', manager_cluster.me.http_address, '--raft-key-file', manager_common_dir ~ '/raft.key'] }}
manager_labels:
  role: manager
  managers: "{{ manager_cluster.manager_hosts | length }}"
  dialect: "{{ manager_cluster.dialect }}"
  gateway: "{{ manager_cluster['_gateway'] }}"
  port_base: "{{ manager_cluster.port_base }}"
  costs: "{{ manager_cluster.costs }}"
  clock_factor: "{{ manager_cluster.clock_factor }}"
  defects: "{{ manager_cluster.defects | join(',') }}"
  repairs: "{{ manager_cluster.repairs | join(',') }}"
  binary: "{{ manager_cluster.binary }}"
  program: "{{ binary_program.path if manager_cluster.binary else '' }}"
  sha256: "{{ binary_program.sha256 | default('') if manager_cluster.binary else '' }}"
  memory_profile_rate: "{{ manager_cluster.memory_profile_rate }}"
  api_address: "{{ manager_cluster.me.api_address }}"
  raft_address: "{{ manager_cluster.me.raft_address }}"
  http_address: "{{ manager_cluster.me.http_address }}"
  founded: "{{ now(utc=true).isoformat() if manager_founds else manager_cluster.found.founded | default('') }}"
  run: "{{ manager_for_run }}"
  access: "{{ 'all' if manager_cluster['_admits_all'] else '' }}"
  loop_disk: "{{ 'yes' if manager_cluster['_cuts_power'] else '' }}"
# "yes" if a run starts the manager only for itself; empty if it keeps running afterwards.
manager_for_run: ""
# manager_started is true if this playbook started the manager, or took over a manager that an earlier run left behind.
# Taking over a manager is safe: the current run holds the cluster's lock, so the earlier run has ended.
manager_process: "{{ manager_founded if (manager_founded | default({})).pid is defined else manager_joined | default({}) }}"
manager_started: >-
  {{ manager_process.started | default(false)
     or (manager_process.labels.run | default('') == 'yes' and hostvars[manager_cluster.generator].load_lock.note is defined) }}
# Whether the connection was lost during the start, so that the manager may run.
_manager_start_is_unknown: "{{ [manager_founded | default({}), manager_joined | default({})] | selectattr('unreached', 'defined') | list | length > 0 }}"
# The manager is stopped only if its process has these labels.
manager_stop_only: {}
