---
# Install Warren and look for a running manager in one module call, because each call takes seconds on a slow host.
- name: Install Warren and find running managers
  ansible.builtin.import_role:
    name: warren.load.binary
    rolespec_validate: false
  vars:
    binary_folder: "{{ '' if manager_cluster.local and manager_cluster.dir is directory else manager_cluster.dir }}"
    binary_pid_file: "{{ manager_pid_file if manager_asks else '' }}"
  when: manager_cluster.binary != ''

- name: Check the settings
  ansible.builtin.fail:
    msg: "{{ manager_cluster.errors | join('\n') }}"
  run_once: true
  when: manager_cluster.errors | length > 0

- name: Find running simulated managers
  warren.load._call:
    call: _process
    name: "{{ inventory_hostname }}"
    state: queried
    pid_file: "{{ manager_pid_file }}"
  register: manager_asked
  check_mode: false
  when: manager_asks and manager_cluster.binary == ''

- name: Start the first manager
  warren.load._call:
    call: _process
    name: "{{ inventory_hostname }}"
    argv: "{{ manager_program + ['cluster', 'init'] + manager_addresses + manager_flags }}"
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
    _new_disk: "{{ manager_cluster['_cuts_power'] }}"
    _peers: "{{ _manager_peers }}"
    unit: "{{ manager_unit }}"
    ready_pattern: "{{ _manager_start.ready_pattern }}"
    ready_ports: ["{{ manager_cluster.me.api_address }}"]
    ready_timeout: "{{ _manager_start.ready_timeout }}"
    _panic_retries: "{{ _manager_start.retries }}"
    _provoke_panic: "{{ manager_cluster['_reproduces'] == 'start-panic' }}"
  register: manager_founded
  when: manager_founds

- name: Give the generator access to the cluster
  ansible.builtin.include_tasks: access.yml
  when:
    - not ansible_check_mode
    # The sandbox's simulator needs nothing, unless a defect changes it.
    - not (manager_cluster.sandbox and manager_cluster.simulated) or 'client-certificates' in manager_cluster.defects
    - "[inventory_hostname] == manager_running[:1]"

- name: Skip the rest for a single manager
  ansible.builtin.meta: end_role
  when: manager_cluster.manager_hosts | length <= 1

- name: Join the other managers
  ansible.builtin.include_tasks: join.yml
