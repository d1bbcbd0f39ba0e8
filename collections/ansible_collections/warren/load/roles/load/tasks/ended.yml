---
# Before anything of an earlier run is removed: none goes on, and the engines and samplers of those that died have stopped.
- name: Remove the lock of an ended run
  warren.load.run_lock:
    path: "{{ load_cluster.lock_file }}"
    runs_dir: "{{ load_cluster.dir }}/runs"
    state: absent
  register: load_lock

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
