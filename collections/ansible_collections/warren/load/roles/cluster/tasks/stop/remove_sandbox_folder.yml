---
# For a sandbox, this folder holds all of the cluster's files.
- name: Remove the cluster's folder on the generator
  warren.load.state_folder:
    path: "{{ cluster_settings.dir }}"
    state: absent
  vars:
    cluster_settings: "{{ lookup('warren.load.cluster') }}"
  when: cluster_settings.sandbox or cluster_settings.wipe
