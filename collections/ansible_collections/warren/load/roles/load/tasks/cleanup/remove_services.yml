---
# Removes the services and container records that earlier runs left in a running cluster. Only services named after a run are removed.
- name: Report that there is no cluster to clean
  ansible.builtin.debug:
    msg: "Cluster {{ load_cluster.name }} is not running, so {{ 'it has no services' if load_cluster.sandbox else 'only its hosts are left' }} to clean up."
  when: lookup('warren.load._run', 'cluster_is_down')

- name: Clean the cluster
  when:
    - not lookup('warren.load._run', 'cluster_is_down')
    # The cluster of a power cut may have no manager, and is removed with its hosts.
    - load_cluster.found.loop_disk | default('') == ''
  vars:
    ansible_python_interpreter: "{{ load_cluster.python }}"
    load_live: "{{ load_found.claims | selectattr('goes_on') if not load_cluster.confirm else [] }}"
    # Select the ended runs by id, so that a run that starts during the cleanup is not touched.
    # A series of repeated runs sets load_only_run, so that only its own run is removed.
    load_dead: >-
      {{ (load_found.leftovers.keys() | list + load_found.claims | map(attribute='run_id') | list) | unique
         | difference(load_live | map(attribute='run_id') | list) | select('match', load_only_run | default('')) | list }}
  module_defaults:
    group/warren.load.load:
      managers: "{{ load_cluster.connection.managers }}"
      dialect: "{{ load_cluster.connection.dialect }}"
      tls: "{{ load_cluster.connection.tls }}"
      ca_file: "{{ load_cluster.connection.ca_file }}"
      tls_name: "{{ load_cluster.connection.tls_name }}"
      client_cert_file: "{{ load_cluster.connection.client_cert_file }}"
      client_key_file: "{{ load_cluster.connection.client_key_file }}"
      pin_file: "{{ load_cluster.connection.pin_file }}"
      follow_unlisted: "{{ load_cluster.connection.follow_unlisted }}"
  block:
    - name: Look for leftovers
      warren.load.cluster_info:
        tell_containers: "{{ lookup('warren.load._run', 'runtimes') | length > 0 }}"
        watch_claims: "{{ not load_cluster.confirm }}"
      register: load_found
      check_mode: false

    - name: Report the runs that are still in progress
      ansible.builtin.debug:
        msg: >-
          {{ load_live | map(attribute='run_id') | join(' and ') }} {{ 'is' if load_live | length == 1 else 'are' }} still running
          ({{ load_live | map(attribute='owner') | join(', ') }}), so {{ 'its' if load_live | length == 1 else 'their' }} services were kept. If
          {{ 'it is' if load_live | length == 1 else 'they are' }} dead, run this playbook with -e confirm=yes.
      when: load_live | length > 0

    - name: Remove services and container records
      when: load_dead | length > 0
      vars:
        load_leftovers_deadline: "{{ load_cluster.cleanup_deadline }}"
      block:
        - name: Lock the cluster
          warren.load._call:
            call: _run_lock
            path: "{{ load_cluster.lock_file }}"
            cluster: "{{ load_cluster.name }}"
            run_id: cleanup
            expiry: "{{ load_leftovers_deadline | float + (load_found.container_records | int) / 5 + 60 }}"
          changed_when: false

        - name: Remove what earlier runs left
          warren.load.cleanup:
            runs: "{{ load_dead }}"
            hollow_workers: "{{ lookup('warren.load._run', 'hollow_pid_file') or omit }}"
            tell_containers: "{{ lookup('warren.load._run', 'runtimes') | length > 0 }}"
            work_dir: "{{ load_cluster.dir }}/runs/cleanup"
            deadline: "{{ load_leftovers_deadline }}"
          register: load_cleanup

        - name: Check that nothing is left
          ansible.builtin.fail:
            msg: >-
              {{ load_left.services_left }} services and {{ load_left.containers_left }} container records of earlier runs are still there:
              {{ ([load_cleanup.stopped] + load_cleanup.problems | default([])) | select | join('; ') or 'the reason is unknown' }}.
              Check that a majority of the managers is running, and run this playbook
              again{{ ', or take the sandbox down (playbook cluster-down)' if load_cluster.sandbox else '' }}.
          vars:
            load_left: "{{ load_cleanup.measurements }}"
          when:
            - load_left.services_left is defined
            - load_left.services_left + load_left.containers_left > 0
      always:
        - name: Unlock the cluster
          warren.load._call:
            call: _run_lock
            path: "{{ load_cluster.lock_file }}"
            run_id: cleanup
            state: absent
          changed_when: false
