---
- name: List the VMs
  warren.load._call:
    call: _lima_vms
    state: listed
    mark: "{{ lima_hosts_asked.mark }}"
    limactl: "{{ lima_hosts_limactl }}"
  register: lima_hosts_there

- name: Show the VMs
  ansible.builtin.debug:
    msg: "{{ lookup('ansible.builtin.template', 'list.txt.j2') }}"
