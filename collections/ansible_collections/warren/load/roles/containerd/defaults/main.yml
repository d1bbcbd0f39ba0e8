---
# The cluster's settings, derived from the warren_load_* variables (see role cluster). Set those; do not override this variable.
containerd_cluster: "{{ lookup('warren.load.cluster') }}"
containerd_dir: "{{ containerd_cluster.worker_dir }}/containerd"
# Whether the host is a network namespace, which sees the controller's files and needs no copies.
containerd_here: "{{ lookup('warren.load._connection').plugin == 'warren.load._netns' }}"
containerd_files: "{{ role_path }}/files"
containerd_registry: "{{ containerd_files if containerd_here else containerd_dir }}/image_registry.py"
# The image registry imports this collection's modules from the simulator's archive.
containerd_library: "{{ containerd_dir }}/warren-simulator.pyz"
containerd_programs: >-
  {{ {containerd_registry: lookup('ansible.builtin.file', containerd_files ~ '/image_registry.py') | b64encode,
      containerd_library: lookup('warren.load._simulator')} }}
containerd_archive: "{{ containerd_cluster.image_archive }}"
containerd_port: 5000
_containerd_in_build: "{{ lookup('warren.load._run', 'embedded_containerd') }}"
# Whether the node will start its own containerd. The host then provides only the shim and runc.
_containerd_is_embedded: "{{ _containerd_in_build != '' and containerd_embedded['_can_embed'] | default(false) }}"
