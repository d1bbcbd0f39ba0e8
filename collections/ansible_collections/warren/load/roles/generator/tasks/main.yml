---
- name: Skip a generator that has its libraries
  ansible.builtin.meta: end_role
  when: generator_python is defined

- name: Install the libraries that send the load
  warren.load._call:
    call: _python_libraries
    requirements: "{{ generator_requirements }}"
    dest: "{{ generator_cluster.libraries_dir }}"
    cache: "{{ generator_cluster.packed_dir }}"
    wheels: "{{ generator_cluster.wheels | default(omit, true) }}"
    python: "{{ generator_base_python | default(omit, true) }}"
  register: generator_found

- name: Remember the Python of the generator
  ansible.builtin.set_fact:
    generator_python: "{{ generator_found.python }}"
  when: generator_found.python is defined
