---
# An engine that still runs there loses its lease with the folder, and stops.
- name: Remove the files of earlier runs from the generator
  warren.load.state_folder:
    path: "{{ load_cluster.shares_dir }}"
    state: absent
