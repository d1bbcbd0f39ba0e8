---
# The hosts to create, derived from the warren_load_* variables (see role cluster). Set those; do not override this variable.
lima_hosts_asked: "{{ lookup('warren.load._hosts') }}"
# The limactl program. The inventory plugin reads the same environment variable.
lima_hosts_limactl: "{{ lookup('ansible.builtin.env', 'WARREN_LOAD_LIMACTL') | default('limactl', true) }}"
lima_hosts_prefix: warren-
lima_hosts_image: ubuntu-26.04
# If empty, Lima's defaults apply: qemu on Linux and vz on macOS, and the controller's architecture.
lima_hosts_vm_type: ""
lima_hosts_arch: ""
lima_hosts_cpus: 2
# If empty, 2GiB, or what the load needs on a worker.
lima_hosts_memory: ""
lima_hosts_disk: 10GiB
lima_hosts_manager: {}
lima_hosts_worker: {}
lima_hosts_packages: []
lima_hosts_definition: {}
lima_hosts_clone_from: 5
lima_hosts_start_timeout: 600
lima_hosts_emulation: false
lima_hosts_disk_used: 3GiB
