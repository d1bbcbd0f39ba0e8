---
- name: Install the runtime
  block:
    # On a new host, cloud-init may still be writing the package sources.
    - name: Wait for the first boot to finish, and look for apt
      warren.load._framed:
        module: ansible.builtin.raw
        arguments:
          _raw_params: "! command -v cloud-init >/dev/null || timeout 600 cloud-init status --wait >/dev/null; command -v apt-get || true"
      register: containerd_installer
      changed_when: false

    - name: Install containerd and runc with apt
      warren.load._framed:
        module: ansible.builtin.apt
        arguments:
          name: [containerd, runc]
          update_cache: true
          install_recommends: false
          lock_timeout: 600  # unattended upgrades run soon after the first boot
      when: "'apt-get' in containerd_installer.stdout"

    - name: Install containerd and runc
      warren.load._framed:
        module: ansible.builtin.package
        arguments: {name: [containerd, runc]}
      when: "'apt-get' not in containerd_installer.stdout"
  rescue:
    - name: Fail because the runtime was not installed
      ansible.builtin.fail:
        msg: >-
          containerd could not be installed on {{ inventory_hostname }}
          ({{ ansible_failed_result.msg | default('no reason given', true) | split | join(' ') | truncate(300) }}):
          check that the host reaches its package mirror, or use hollow workers (-e warren_load_worker_kind=hollow).
