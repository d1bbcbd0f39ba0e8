---
# A fault's record is in the cluster's folder, and must outlast the fault.
- name: Undo the faults that remain on the generator
  warren.load.fault:
    state: undone
    dir: "{{ cluster_settings.dir }}/faults"
  vars:
    cluster_settings: "{{ lookup('warren.load.cluster') }}"
  when: cluster_settings.sandbox or cluster_settings.wipe

# For a sandbox, this folder holds all of the cluster's files.
- name: Remove the cluster's folder on the generator
  warren.load._call:
    call: _state_folder
    path: "{{ cluster_settings.dir }}"
    state: absent
  vars:
    cluster_settings: "{{ lookup('warren.load.cluster') }}"
  when: cluster_settings['_embedded'] or cluster_settings.wipe
