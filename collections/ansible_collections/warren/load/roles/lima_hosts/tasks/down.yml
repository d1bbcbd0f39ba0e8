---
- name: List the VMs
  warren.load._call:
    call: _lima_vms
    state: listed
    mark: "{{ lima_hosts_asked.mark }}"
    limactl: "{{ lima_hosts_limactl }}"
    state_dir: "{{ lookup('warren.load._setting', 'state_dir') | default(omit, true) }}"
  register: lima_hosts_there

- name: Report that there is no VM
  ansible.builtin.debug:
    msg: This inventory has no VMs.
  when: lima_hosts_there.vms | selectattr('mine') | list | length == 0

- name: Confirm and remove the VMs
  when: lima_hosts_there.vms | selectattr('mine') | list | length > 0
  block:
    - name: Ask for confirmation
      ansible.builtin.include_role:
        name: warren.load.cluster
        tasks_from: confirmed
        rolespec_validate: false
      vars:
        lima_hosts_names: "{{ lima_hosts_there.vms | selectattr('mine') | map(attribute='name') }}"
        cluster_question:
          what: >-
            {{ lima_hosts_names | length }} Lima VM{{ 's' if lima_hosts_names | length > 1 else '' }} and all
            {{ 'their' if lima_hosts_names | length > 1 else 'its' }} data will be deleted: {{ lima_hosts_names | join(', ') }}.
          ask: Remove {{ 'them' if lima_hosts_names | length > 1 else 'it' }}
          kept: Nothing was removed

    - name: Remove the VMs
      warren.load._call:
        call: _lima_vms
        state: absent
        mark: "{{ lima_hosts_asked.mark }}"
        limactl: "{{ lima_hosts_limactl }}"
        state_dir: "{{ lookup('warren.load._setting', 'state_dir') | default(omit, true) }}"
