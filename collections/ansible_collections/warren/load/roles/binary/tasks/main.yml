---
- name: Find the Warren program
  warren.load._call:
    call: _program_source
    source: "{{ binary_cluster.binary }}"
    sha256: "{{ lookup('warren.load._setting', 'binary_sha256') | default(omit, true) }}"
    dest: "{{ binary_cluster.programs_dir }}"
  register: binary_source
  run_once: true
  when: binary_program is not defined or binary_pid_file != ''

- name: Install the Warren program
  warren.load._call:
    call: _program
    files: "{{ binary_source.files }}"
    dest: "{{ binary_cluster.programs_dir if binary_in_place else binary_cluster.state_dir ~ '/programs' }}"
    # Nodes run a copy, so that one that starts after a rebuild still gets the cluster's build. A script may need the files beside it.
    in_place: "{{ binary_in_place and (ansible_check_mode or 'any' in binary_source.files) }}"
    folder: "{{ binary_folder | default(omit, true) }}"
    pid_file: "{{ binary_pid_file | default(omit, true) }}"
  register: binary_found
  run_once: "{{ binary_in_place and binary_pid_file == '' }}"
  check_mode: "{{ ansible_check_mode and not binary_in_place }}"
  when: binary_program is not defined or binary_pid_file != ''

- name: Remember the features of the program
  ansible.builtin.set_fact:
    binary_program: "{{ binary_found }}"
  when: binary_program is not defined and binary_found.dialect is defined
