---
- name: Fail if containerd is installed and does not start
  ansible.builtin.fail:
    msg: >-
      containerd does not start on {{ inventory_hostname }}
      ({{ (containerd_service.stdout_lines + containerd_service.stderr_lines) | select | first | default('no reason given') }}):
      see `journalctl -u containerd` there, or use hollow workers (-e warren_load_worker_kind=hollow).
  when: containerd_service.stdout_lines | select('match', 'missing') | length == 0

- name: Fail if containerd may not be installed
  ansible.builtin.fail:
    msg: >-
      {{ inventory_hostname }} has no containerd, which real workers need: install containerd and runc there, allow the playbook to do it
      (-e warren_load_install_runtime=true), or use hollow workers (-e warren_load_worker_kind=hollow).
  when: not containerd_cluster.install_runtime

- name: Install containerd and runc
  ansible.builtin.include_tasks: install.yml

- name: Start the new containerd service
  warren.load._framed:
    module: ansible.builtin.service
    arguments: {name: containerd, state: started}
