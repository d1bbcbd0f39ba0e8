---
# The cluster's settings, derived from the warren_load_* variables (see role cluster). Set those; do not override this variable.
binary_cluster: "{{ lookup('warren.load.cluster') }}"
# binary_folder is the cluster's folder to create on this host, and binary_pid_file shows whether the host's node is already running.
binary_folder: ""
binary_pid_file: ""
# If the hosts see the controller's files, they share one copy of the program, and only one host checks it.
binary_in_place: "{{ lookup('warren.load._connection').shares_kernel }}"
