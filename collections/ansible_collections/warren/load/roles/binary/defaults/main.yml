---
# The cluster's settings, derived from the warren_load_* variables (see role cluster). Set those; do not override this variable.
binary_cluster: "{{ lookup('warren.load.cluster') }}"
# For a node on this host: the cluster's folder to create, and the pid file that shows whether the node is already running.
binary_folder: ""
binary_pid_file: ""
# If the hosts see the controller's files, the program is used in place, and one host checks it for all.
binary_in_place: "{{ ansible_connection | default('ssh') in ['local', 'warren.load.netns'] }}"
