---
warren_load_provider: aws
# Debian's images log in admin, Ubuntu's ubuntu. Becoming root is up to the groups: localhost must not.
ansible_user: admin
ansible_ssh_common_args: "{{ lookup('warren.load.host_keys') }}"
