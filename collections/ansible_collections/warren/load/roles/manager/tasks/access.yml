---
- name: Copy the CA certificate to the generator
  ansible.builtin.include_tasks: certificate.yml
  when: manager_cluster.tls == 'tls' and not manager_cluster.sandbox

- name: Read the tokens that the manager printed
  # Use raw to avoid starting Python on the host.
  warren.load._framed:
    module: ansible.builtin.raw
    arguments:
      _raw_params: head -n 2000 {{ manager_log_file | quote }} | grep -aoE '[0-9a-f]{64}'
  register: manager_printed
  changed_when: false
  failed_when: false
  no_log: true
  when: manager_cluster.tls == 'tls'

- name: Wait for a leader, and get a client certificate if one is demanded
  warren.load._call:
    call: _admit
    printed: "{{ manager_printed.stdout_lines | default([]) }}"
  module_defaults: {warren.load._call: "{{ _manager_connection }}"}
  register: manager_access
  delegate_to: "{{ manager_cluster.generator }}"
  vars:
    ansible_python_interpreter: "{{ manager_cluster.python }}"

- name: Use a certificate from the manager's host
  ansible.builtin.include_tasks: borrow_certificate.yml
  when: manager_access.needs_pem
