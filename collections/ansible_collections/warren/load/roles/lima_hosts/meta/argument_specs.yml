---
argument_specs:
  main:
    short_description: Create and start Lima VMs
    description:
      - Creates and starts Lima VMs named C(warren-manager-1) and so on.
        O(warren.load.cluster#role:main:warren_load_manager_hosts) and
        O(warren.load.cluster#role:main:warren_load_worker_hosts) set their number. Running VMs are left unchanged, and
        incomplete or broken ones are repaired.
      - Creates generator VMs only if O(warren.load.cluster#role:main:warren_load_generator_hosts) is given.
      - >-
        The VMs use Lima's plain mode and the network C(user-v2), have no mounts, and run no automatic updates. Only the
        SSH port is forwarded.
      - Requires Lima 1.0 or later. On Linux, QEMU and KVM are also required.
    options:
      lima_hosts_limactl:
        description: >-
          The C(limactl) program, as a path or a name. Defaults to E(WARREN_LOAD_LIMACTL), or to C(limactl) if that variable is not set. The Lima inventory has
          the same default.
        type: str
      lima_hosts_prefix:
        description: The prefix of the VM names. The inventory file must use the same prefix.
        type: str
        default: warren-
      lima_hosts_image:
        description:
          - The operating system of the VMs, V(ubuntu-24.04), V(ubuntu-26.04), V(debian-12) or V(debian-13).
          - On an Intel Mac, V(ubuntu-26.04) needs macOS 15.5, or else QEMU.
          - >-
            To use your own image, give a list in the format of C(images) in C(lima.yaml), such as V([{location:
            /srv/images/mine.qcow2}]).
        type: raw
        default: ubuntu-26.04
      lima_hosts_vm_type:
        description: The VM type, V(qemu) or V(vz). By default Lima chooses, which means V(vz) on macOS.
        type: str
      lima_hosts_arch:
        description: The VMs' architecture, V(x86_64) or V(aarch64). Defaults to the architecture of this machine.
        type: str
      lima_hosts_cpus:
        description: CPUs of each VM.
        type: int
        default: 2
      lima_hosts_memory:
        description: >-
          Memory of each VM, such as V(4GiB). By default 2 GiB, but a worker gets more if the load needs it. Give the
          load as for a load test, for example with O(warren.load.cluster#role:main:warren_load_scale).
        type: str
      lima_hosts_disk:
        description: The size of each VM's disk. Only written data takes space on this machine.
        type: str
        default: 10GiB
      lima_hosts_manager:
        description: Overrides C(cpus), C(memory) or C(disk) for managers.
        type: dict
        default: {}
      lima_hosts_worker:
        description: Overrides C(cpus), C(memory) or C(disk) for workers.
        type: dict
        default: {}
      lima_hosts_packages:
        description: Debian packages that VMs install at their first boot. Cloned VMs inherit the packages.
        type: list
        elements: str
        default: []
      lima_hosts_definition:
        description: Extra settings to merge into the C(lima.yaml) of each VM.
        type: dict
        default: {}
      lima_hosts_clone_from:
        description: >-
          If at least this many VMs are to be created, the role boots and stops one VM, C(warren-golden), and creates
          the new VMs as its clones. V(0) disables cloning. Cloning requires Lima 1.2 or later.
        type: int
        default: 5
      lima_hosts_start_timeout:
        description: Timeout for the start of one VM, in seconds or as a duration such as V(10m).
        type: raw
        default: 600
      lima_hosts_emulation:
        description: Whether to allow emulated VMs, which are about 20 times slower.
        type: bool
        default: false
      lima_hosts_disk_used:
        description: >-
          How much disk space one VM is expected to use on this machine. The value is used to check that there is enough
          free space.
        type: str
        default: 3GiB
  down:
    short_description: Remove the VMs of this inventory
    description:
      - Asks for confirmation, then removes only the VMs that the entry point C(main) created for this inventory.
    options: {}
  list:
    short_description: List the VMs
    description:
      - Prints a table of all VMs that the entry point C(main) created, including those of other inventories.
    options: {}
