---
warren_load_provider: hetzner
ansible_user: root
ansible_ssh_common_args: "{{ lookup('warren.load.host_keys') }}"
