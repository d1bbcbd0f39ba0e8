---
# hosts-up does not make hosts here; a load test must still know that this inventory is no sandbox.
warren_load_provider: google
# ansible_user: the user that your key is for
ansible_ssh_common_args: "{{ lookup('warren.load.host_keys') }}"
