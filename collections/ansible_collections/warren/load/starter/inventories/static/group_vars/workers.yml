---
# To log in, set ansible_user and, where it is not your usual key, ansible_ssh_private_key_file. To start Warren (warren_load_binary) that user
# becomes root: with sudo, or what ansible_become_method says. A password comes from --ask-become-pass, or from a vault in ansible_become_password.
ansible_become: "{{ warren_load_binary | default('', true) != '' }}"
