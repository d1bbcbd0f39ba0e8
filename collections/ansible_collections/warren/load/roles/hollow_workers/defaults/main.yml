---
# The cluster's settings, derived from the warren_load_* variables (see role cluster). Set those; do not override this variable.
hollow_workers_cluster: "{{ lookup('warren.load.cluster') }}"
hollow_workers_dir: "{{ hollow_workers_cluster.dir }}/{{ hollow_workers_cluster.fleet.name }}"
hollow_workers_ready_timeout: "{{ 60 + hollow_workers_cluster.hollow_workers }}"
hollow_workers_leader: >-
  {{ (hollow_workers_cluster.managers | selectattr('name', 'equalto', hollow_workers_info.leader | default('', true)) | list
      + hollow_workers_cluster.managers) | first }}
hollow_workers_argv: >-
  {{ ([generator_python | default('python3'), hollow_workers_dir ~ '/warren-simulator.pyz'] if hollow_workers_remote
      else [hollow_workers_cluster.python, hollow_workers_cluster.simulator])
     + ['hollow-workers', 'start', '--count', hollow_workers_cluster.fleet.count | string, '--prefix', hollow_workers_cluster.hollow_prefix,
        '--stats-file', hollow_workers_dir ~ '/stats.json']
     + (['--first', hollow_workers_cluster.fleet.first | string] if hollow_workers_cluster.fleet.first > 1 else [])
     + hollow_workers_fleet_ways }}
hollow_workers_fleet_ways: >-
  {{ hollow_workers_ways
     + (['--ca-file', hollow_workers_dir ~ '/ca.crt' if hollow_workers_remote else hollow_workers_cluster.ca_file] if hollow_workers_cluster.ca_file else [])
     + (['--client-cert-file', _hollow_workers_pem, '--client-key-file', _hollow_workers_pem] if _hollow_workers_copied and hollow_workers_remote
        else [] if hollow_workers_remote else hollow_workers_cluster['_flags'].client) }}
# The client's key and certificate in base64, and where a fleet or a single worker that cannot see the generator's files keeps them.
_hollow_workers_copied: >-
  {{ hollow_workers_client.results | default([]) | selectattr('content', 'defined') | map(attribute='content') | map('b64decode')
     | join(_hollow_workers_newline) | b64encode }}
_hollow_workers_newline: "\n"
_hollow_workers_pem: "{{ hollow_workers_dir }}/{{ hollow_workers_cluster['_issued_name'] }}"
_hollow_workers_host_pem: "{{ hollow_workers_cluster.worker_dir }}/{{ hollow_workers_cluster['_issued_name'] }}"
# Whether this host of the group hollow_workers needs its own copy of the program, the libraries and the CA certificate.
hollow_workers_remote: >-
  {{ inventory_hostname in hollow_workers_cluster.fleet_hosts and inventory_hostname != hollow_workers_cluster.generator
     and not (hollow_workers_here and lookup('warren.load._connection', hollow_workers_cluster.generator).plugin == 'local') }}
hollow_workers_files: >-
  {{ {hollow_workers_dir ~ '/warren-simulator.pyz': lookup('warren.load._simulator')}
     | combine({hollow_workers_dir ~ '/ca.crt': hollow_workers_ca.content} if hollow_workers_ca.content is defined else {},
               {_hollow_workers_pem: _hollow_workers_copied} if _hollow_workers_copied else {})
     if hollow_workers_remote else {} }}
# The command line of a single hollow worker. A sandbox can run each worker in its own process, so that a fault can hit just one.
hollow_workers_apart_argv: >-
  {{ [hollow_workers_cluster.python, hollow_workers_cluster.simulator, 'hollow-workers', 'start', '--node-id', item,
      '--stats-file', hollow_workers_cluster.dir ~ '/' ~ item ~ '/stats.json'] + hollow_workers_fleet_ways }}
hollow_workers_ways: "{{ ['--manager', hollow_workers_leader.api_address] + hollow_workers_cluster['_flags'].hollow }}"
hollow_workers_identity: >-
  {{ hollow_workers_cluster.found.founded | default((hollow_workers_first_manager.manager_founded | default({})).pid
     | default((hollow_workers_first_manager.manager_joined | default({})).pid | default(''))) }}
hollow_workers_first_manager: "{{ hostvars[hollow_workers_cluster.manager_hosts[0] | default('localhost')] | default({}) }}"
# Each host of the group `workers` runs one hollow worker with the host's name and address.
# hollow_workers_here is true if the host sees the generator's files, as a network namespace on the generator does.
hollow_workers_here: "{{ lookup('warren.load._connection').shares_kernel }}"
hollow_workers_host_argv: >-
  {{ [hollow_workers_cluster.python if hollow_workers_here else generator_python | default('python3'),
      hollow_workers_host_program, 'hollow-workers', 'start',
      '--node-id', inventory_hostname,
      '--address', lookup('warren.load._setting', 'node_address') or lookup('warren.load._connection').address or inventory_hostname,
      '--stats-file', hollow_workers_cluster.worker_dir ~ '/stats.json']
     + hollow_workers_ways
     + (['--ca-file', hollow_workers_host_ca] if hollow_workers_cluster.tls == 'tls' and hollow_workers_cluster.ca_file else [])
     + (hollow_workers_cluster['_flags'].client if hollow_workers_here
        else ['--client-cert-file', _hollow_workers_host_pem, '--client-key-file', _hollow_workers_host_pem] if _hollow_workers_copied else []) }}
hollow_workers_host_ca: "{{ hollow_workers_cluster.ca_file if hollow_workers_here else hollow_workers_cluster.worker_dir ~ '/ca.crt' }}"
hollow_workers_host_program: >-
  {{ hollow_workers_cluster.simulator if hollow_workers_here else hollow_workers_cluster.worker_dir ~ '/warren-simulator.pyz' }}
# Files that the start task uploads itself, because each extra module call takes seconds on a slow host.
hollow_workers_host_files: >-
  {{ {} if hollow_workers_here else
     {hollow_workers_host_program: lookup('warren.load._simulator')}
     | combine({hollow_workers_host_ca: hollow_workers_ca.content} if hollow_workers_ca.content is defined else {},
               {_hollow_workers_host_pem: _hollow_workers_copied} if _hollow_workers_copied else {}) }}
# "yes" if a run starts the hollow workers only for itself; empty if they keep running afterwards.
hollow_workers_for_run: ""
# Whether this playbook started the hollow workers, or took over those that an earlier run left behind.
hollow_workers_started: >-
  {{ hollow_workers_leave
     and (hollow_workers_starts | selectattr('started', 'defined') | selectattr('started') | list | length > 0
          or hostvars[hollow_workers_cluster.generator].load_lock.note is defined) }}
# Whether a run started the hollow workers only for itself.
hollow_workers_leave: >-
  {{ hollow_workers_starts | selectattr('labels', 'defined') | selectattr('labels.run', 'equalto', 'yes') | list | length > 0 }}
hollow_workers_starts: "{{ (hollow_workers_start | default({})).results | default([hollow_workers_start | default({})]) }}"
# The hollow workers are stopped only if their process has these labels.
hollow_workers_stop_only: {}
