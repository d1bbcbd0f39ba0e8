---
# Removing the folder also removes the lease file of any load engine that still runs on this generator, which makes the engine stop.
- name: Remove the files of earlier runs from the generator
  warren.load._call:
    call: _state_folder
    path: "{{ load_cluster.shares_dir }}"
    state: absent
