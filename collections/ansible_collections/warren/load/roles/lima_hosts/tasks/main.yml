---
- name: Check that the image is known
  ansible.builtin.fail:
    msg: >-
      lima_hosts_image is '{{ lima_hosts_image }}': choose one of {{ lima_hosts_images | join(', ') }}, or give a list of your own, such as
      [{location: /srv/images/debian.qcow2}].
  when:
    - lima_hosts_image is string
    - lima_hosts_image not in lima_hosts_images

- name: Create and start the VMs
  warren.load._call:
    call: _lima_vms
    mark: "{{ lima_hosts_asked.mark }}"
    vms: "{{ lookup('ansible.builtin.template', 'vms.yaml.j2') | from_yaml }}"
    limactl: "{{ lima_hosts_limactl }}"
    state_dir: "{{ lookup('warren.load._setting', 'state_dir') | default(omit, true) }}"
    start_timeout: "{{ lima_hosts_start_timeout | warren.load._seconds('lima_hosts_start_timeout') }}"
    clone_from: "{{ lima_hosts_clone_from }}"
    golden: "{{ lima_hosts_prefix }}golden"
    emulation: "{{ lima_hosts_emulation }}"
    disk_each: "{{ lima_hosts_disk_used }}"
