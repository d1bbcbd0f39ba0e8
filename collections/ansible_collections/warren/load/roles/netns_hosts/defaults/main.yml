---
# The hosts to create, derived from the warren_load_* variables (see role cluster). Set those; do not override this variable.
netns_hosts_wanted: "{{ lookup('warren.load._hosts') }}"
# Drop the file name, so that the hosts have the same owner whether -i names the inventory's folder or its file.
netns_hosts_owner: "{{ netns_hosts_wanted.mark | regex_replace('/[^/]*\\.ya?ml$', '') }}"
netns_hosts_name: "{{ lookup('warren.load._setting', 'netns_name', or_default=true) }}"
netns_hosts_directory: "{{ lookup('warren.load._setting', 'netns_directory', or_default=true) }}"
