---
argument_specs:
  main:
    short_description: The VMs run
    description:
      - Makes and starts Lima VMs, C(warren-manager-1) and so on, as many as O(warren.load.cluster#role:main:warren_load_manager_hosts) and
        O(warren.load.cluster#role:main:warren_load_worker_hosts) say. What is there and runs is left as it is, what is half-made or Broken
        is repaired.
      - The VMs are plain ones on network C(user-v2), without mounts and without port forwards but that for SSH.
      - Wants Lima 1.0 or later, and on Linux QEMU and KVM.
    options:
      lima_hosts_limactl:
        description: The program, as a path or a name. By default what E(WARREN_LOAD_LIMACTL) says, as for the inventory, else C(limactl).
        type: str
      lima_hosts_prefix:
        description: What the VMs' names begin with. The file of the inventory names it too.
        type: str
        default: warren-
      lima_hosts_image:
        description:
          - Which system the VMs have, V(ubuntu-24.04), V(ubuntu-26.04), V(debian-12) or V(debian-13).
          - "Or a list as in C(images) of a C(lima.yaml), such as V([{location: /srv/images/mine.qcow2}])."
        type: raw
        default: ubuntu-24.04
      lima_hosts_vm_type:
        description: How VMs run, V(qemu) or V(vz). By default as Lima does it here, which is V(vz) on macOS.
        type: str
      lima_hosts_arch:
        description: The VMs' architecture, V(x86_64) or V(aarch64). By default this machine's.
        type: str
      lima_hosts_cpus:
        description: CPUs of each VM.
        type: int
        default: 2
      lima_hosts_memory:
        description: Memory of each VM.
        type: str
        default: 2GiB
      lima_hosts_disk:
        description: The size of each VM's disk. It takes from this machine's only what is written to it.
        type: str
        default: 10GiB
      lima_hosts_manager:
        description: C(cpus), C(memory) or C(disk) of managers, where they are to have others.
        type: dict
        default: {}
      lima_hosts_worker:
        description: C(cpus), C(memory) or C(disk) of workers, where they are to have others.
        type: dict
        default: {}
      lima_hosts_packages:
        description: Debian packages that VMs install at their first boot. Clones have them from their original.
        type: list
        elements: str
        default: []
      lima_hosts_definition:
        description: More for the C(lima.yaml) of each VM, merged into it.
        type: dict
        default: {}
      lima_hosts_clone_from:
        description: >-
          From how many new VMs on one is made, booted once, stopped and cloned, C(warren-golden). V(0) is never. Wants Lima 1.2.
        type: int
        default: 5
      lima_hosts_start_timeout:
        description: Timeout for the start of one VM, in seconds or such as V(10m).
        type: raw
        default: 600
      lima_hosts_emulation:
        description: Whether to go on where VMs would be emulated, some 20 times slower.
        type: bool
        default: false
      lima_hosts_disk_used:
        description: How much of this machine's disk a VM is expected to take, for the check before any is made.
        type: str
        default: 3GiB
  down:
    short_description: The VMs of this inventory are gone
    description:
      - Removes the VMs that C(main) made for this inventory, and no other, once that is confirmed.
    options: {}
  list:
    short_description: List the VMs
    description:
      - Prints a table of all VMs that C(main) made, also for other inventories.
    options: {}
