---
# A manager that demands a certificate in the TLS handshake cannot be asked for one.
- name: Read the CLI's certificate, or else the manager's
  warren.load._framed:
    module: ansible.builtin.raw
    arguments:
      _raw_params: >-
        cd {{ manager_home | quote }}/.warren/certs && { cat cli/node.key cli/node.crt || cat manager-*/node.key manager-*/node.crt; } 2>/dev/null
  register: manager_borrowed
  changed_when: false
  failed_when: false
  no_log: true

- name: Wait for a leader with that certificate
  warren.load._call:
    call: _admit
    pem: "{{ manager_borrowed.stdout | default('') }}"
  module_defaults: {warren.load._call: "{{ _manager_connection }}"}
  delegate_to: "{{ manager_cluster.generator }}"
  vars:
    ansible_python_interpreter: "{{ manager_cluster.python }}"
