---
# The locks keep others from starting, using or stopping the cluster during the run.
- name: Check that the run can begin
  warren.load._run: {stage: begin}

- name: Lock the first manager for this run
  ansible.builtin.import_role:
    name: warren.load.cluster
    tasks_from: manager_lock
    rolespec_validate: false
  vars:
    cluster_locking:
      state: present
      run_id: "{{ lookup('warren.load._run', 'run_id') }}"
      expiry: "{{ lookup('warren.load._run', 'lock_expiry') }}"
  when: not ansible_check_mode

- name: Lock the cluster for this run
  warren.load._call:
    call: _run_lock
    path: "{{ load_cluster.lock_file }}"
    cluster: "{{ load_cluster.name }}"
    run_id: "{{ lookup('warren.load._run', 'run_id') }}"
    runs_dir: "{{ load_cluster.dir }}/runs"
    expiry: "{{ lookup('warren.load._run', 'lock_expiry') }}"
    silence: "{{ lookup('warren.load._run', 'lock_stale_after') }}"
  register: load_lock
  changed_when: false
  when: not ansible_check_mode
