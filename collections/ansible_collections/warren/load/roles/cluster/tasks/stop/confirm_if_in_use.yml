---
# Asks for confirmation before stopping a cluster that a load test is using. Without a terminal, the answer is no.
- name: Check whether a load test uses the cluster
  warren.load._call:
    call: _run_lock
    path: "{{ cluster_settings.lock_file }}"
    cluster: "{{ cluster_settings.name }}"
    run_id: cluster-down
  register: cluster_lock
  check_mode: true
  failed_when: false
  changed_when: false
  vars:
    cluster_settings: "{{ lookup('warren.load.cluster') }}"
  when: not cluster_settings.confirm

- name: Check whether another controller tests the cluster
  when: not (cluster_settings.confirm or cluster_settings['_embedded'] or cluster_lock.msg is defined)
  vars:
    cluster_settings: "{{ lookup('warren.load.cluster') }}"
  block:
    - name: Install the libraries of the generator
      ansible.builtin.import_role:
        name: warren.load.generator
        rolespec_validate: false

    - name: Read the claims on the cluster
      ansible.builtin.import_tasks: claims.yml

    - name: Read the lock on the first manager
      ansible.builtin.import_tasks: manager_lock.yml
      check_mode: true
      vars:
        cluster_locking: {state: present, run_id: cluster-down, refuse: false}
      when: cluster_settings.lock_host != ''  # otherwise that file would end the role before the question

- name: Ask for confirmation
  ansible.builtin.include_tasks: confirmed.yml
  vars:
    cluster_question:
      what: "{{ cluster_lock.msg | default(cluster_claimed.in_use) | default(cluster_manager_lock.msg) }}"
      ask: Stop the cluster anyway
      kept: The cluster was not stopped
  when: cluster_lock.msg is defined or cluster_claimed.in_use is defined or cluster_manager_lock.holder is defined
