---
- name: Stop the manager
  warren.load._call:
    call: _process
    name: "{{ inventory_hostname }}"
    state: stopped
    pid_file: "{{ manager_pid_file }}"
    log_file: "{{ manager_log_file }}"
    _watch_for: "{{ _manager_watch_for | default('') }}"
    # Only a run has a loop device. It may have been killed before it wrote the pid file with the labels.
    only_labels: "{{ {} if manager_cluster.sandbox and _manager_disk_dir is directory else manager_stop_only }}"
    wipe: "{{ manager_stop_wipe }}"
    unused: "{{ manager_unused }}"
    wipe_labels: {run: "yes"}
    # A manager that is no longer in the settings has no address.
    ready_ports: "{{ [manager_cluster.me.api_address] if manager_cluster.me else [] }}"
  register: manager_stop
  vars:
    # For a manager that a run started, remove everything but the log. For a sandbox, cluster-down removes everything.
    manager_stop_wipe: >-
      {{ manager_wipe if manager_keep_log | default(false) and manager_cluster.sandbox
         else ([manager_cluster.node_dir] if manager_cluster.sandbox or manager_cluster.wipe else []) }}

- name: Skip the rest if the cluster issued no certificate
  ansible.builtin.meta: end_role
  when: >-
    manager_cluster.client_cert_file | basename != manager_cluster['_issued_name']
    or manager_cluster.client_cert_file is not file and lookup('warren.load._connection', manager_cluster.generator).shares_kernel

- name: Remove the client certificate that the cluster issued
  warren.load._framed:
    module: ansible.builtin.file
    arguments:
      path: "{{ manager_cluster.client_cert_file }}"
      state: absent
  delegate_to: "{{ manager_cluster.generator }}"
  when:
    - "[inventory_hostname] == manager_cluster.manager_hosts[:1]"
    # A first manager that has rejoined leaves the others running.
    - not manager_joined.started | default(false)
    # A manager whose stop failed may still run.
    - ansible_play_hosts_all | map('extract', hostvars, 'manager_stop') | select('defined') | map(attribute='running', default=true) is not any
