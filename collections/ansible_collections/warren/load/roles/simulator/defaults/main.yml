---
# The cluster's settings, derived from the warren_load_* variables (see role cluster). Set those; do not override this variable.
simulator_cluster: "{{ lookup('warren.load.cluster') }}"
