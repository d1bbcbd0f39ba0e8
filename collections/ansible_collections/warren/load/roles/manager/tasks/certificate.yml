---
- name: Read the CA certificate on a running manager
  # Use raw to avoid starting Python on the host.
  warren.load._framed:
    module: ansible.builtin.raw
    arguments:
      _raw_params: base64 <{{ (manager_home ~ '/.warren/certs/manager-' ~ inventory_hostname ~ '/ca.crt') | quote }}
  register: manager_ca_read
  changed_when: false
  when: not ansible_check_mode

- name: Remember the CA certificate
  ansible.builtin.set_fact:
    manager_ca: {content: "{{ manager_ca_read.stdout_lines | join }}"}
  when: not ansible_check_mode

- name: Store it, unless the controller is the generator and has it
  when:
    - not ansible_check_mode
    - >-
      lookup('warren.load._connection', manager_cluster.generator).plugin != 'local' or manager_cluster.ca_file is not file
      or lookup('ansible.builtin.file', manager_cluster.ca_file, rstrip=false) != manager_ca.content | b64decode
  block:
    - name: Create the folder for the CA certificate
      warren.load._call:
        call: _state_folder
        path: "{{ manager_cluster.ca_file | dirname }}"
      delegate_to: "{{ manager_cluster.generator }}"

    - name: Copy the CA certificate to the generator
      warren.load._framed:
        module: ansible.builtin.copy
        arguments:
          content: "{{ manager_ca.content | b64decode }}"
          dest: "{{ manager_cluster.ca_file }}"
          mode: "0600"
      delegate_to: "{{ manager_cluster.generator }}"
