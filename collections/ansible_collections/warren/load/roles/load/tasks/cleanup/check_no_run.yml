---
# Fails if a run is active. Otherwise stops the engines of dead runs, and removes their locks.
- name: Remove the lock of an ended run
  warren.load._call:
    call: _run_lock
    path: "{{ load_cluster.lock_file }}"
    runs_dir: "{{ load_cluster.dir }}/runs"
    state: absent
    force: "{{ load_cluster.confirm }}"
  register: load_lock

- name: Remove the lock of an ended run from the first manager
  ansible.builtin.import_role:
    name: warren.load.cluster
    tasks_from: manager_lock
    rolespec_validate: false
  vars:
    cluster_locking: {state: absent, force: "{{ load_cluster.confirm }}"}

- name: Report whose lock was removed
  ansible.builtin.debug:
    msg: "{{ load_lock.note }}"
  when: load_lock.note != ''

- name: Read the claims on the cluster
  ansible.builtin.import_role:
    name: warren.load.cluster
    tasks_from: claims
    rolespec_validate: false
  when: not load_cluster.confirm
