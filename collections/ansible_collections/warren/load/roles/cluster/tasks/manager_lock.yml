---
# Updates the lock file that all controllers share.
# If the lock's host is unreachable or not writable, the run is protected only by its claim, a service that reserves the cluster.
- name: Skip this if no host holds such a lock
  ansible.builtin.meta: end_role
  when: lookup('warren.load.cluster').lock_host == ''

- name: Update the lock on the first manager
  warren.load._call:
    call: _run_lock
    path: "{{ cluster_settings.first_manager_dir }}/locks/run.json"
    cluster: "{{ cluster_settings.name }}"
    state: "{{ cluster_locking.state }}"
    run_id: "{{ cluster_locking.run_id | default(omit) }}"
    expiry: "{{ cluster_locking.expiry | default(omit) }}"
    force: "{{ cluster_locking.force | default(false) }}"
  delegate_to: "{{ cluster_settings.lock_host or inventory_hostname }}"
  register: cluster_manager_lock
  changed_when: false
  failed_when: cluster_manager_lock.holder is defined and cluster_locking.refuse | default(true)
  vars:
    cluster_settings: "{{ lookup('warren.load.cluster') }}"
