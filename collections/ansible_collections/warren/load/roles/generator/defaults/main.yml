---
# The cluster's settings, derived from the warren_load_* variables (see role cluster). Set those; do not override this variable.
generator_cluster: "{{ lookup('warren.load.cluster') }}"
generator_requirements: "{{ generator_cluster.requirements }}"
# The Python to use on the generator. If empty, the first Python that is new enough.
generator_base_python: ""
