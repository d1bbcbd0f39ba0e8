---
- name: Fail if the shim and runc may not be installed
  ansible.builtin.fail:
    msg: >-
      {{ inventory_hostname }} lacks {{ containerd_embedded['_missing'] | join(' and ') }}, without which Warren's embedded containerd starts no container:
      install the packages containerd and runc there, allow the playbook to do it (-e warren_load_install_runtime=true), or use hollow workers
      (-e warren_load_worker_kind=hollow).
  when: containerd_here or not containerd_cluster.install_runtime

- name: Install containerd and runc
  ansible.builtin.include_tasks: install.yml

- name: Check that the build's containerd can use the new shim
  warren.load._call:
    call: _process
    name: "{{ inventory_hostname }}"
    state: queried
    pid_file: "{{ containerd_cluster.worker_dir }}/pid.json"
    _embedded_containerd: "{{ _containerd_in_build }}"
  register: containerd_embedded
