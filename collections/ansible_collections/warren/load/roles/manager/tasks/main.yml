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
  warren.load.process:
    name: "{{ inventory_hostname }}"
    state: queried
    pid_file: "{{ manager_pid_file }}"
  register: manager_asked
  check_mode: false
  when: manager_asks and manager_cluster.binary == ''

- name: Start the first manager
  warren.load.process:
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
    unit: "{{ manager_unit }}"
    ready_pattern: gRPC API listening on
    ready_ports: ["{{ manager_cluster.me.api_address }}"]
    ready_timeout: 60
  register: manager_founded
  # Retry, because Warren creates its join tokens without waiting to become leader, and exits if it is not yet.
  # The faster the CPU generates the CA's key, the more often that happens, and a comparison starts dozens of managers.
  until: manager_founded is not failed or manager_founded.returncode | default(none, true) is none
  retries: 7
  delay: 0
  when: manager_founds

- name: Join the other managers
  ansible.builtin.import_tasks: join.yml
  when: manager_cluster.manager_hosts | length > 1

- name: Copy the CA certificate to the generator
  ansible.builtin.import_tasks: certificate.yml
  when:
    - not manager_cluster.sandbox
    - manager_cluster.tls == 'tls'
    - inventory_hostname == manager_cluster.manager_hosts[0]
