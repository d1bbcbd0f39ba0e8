---
# Handles containers that have no record in Warren. Runs on the workers' hosts, after remove_containers.yml and find_owners.yml.
- name: Skip a host without containers
  ansible.builtin.meta: end_role
  when: >-
    load_swept is not defined or inventory_hostname not in lookup('warren.load._run', 'runtimes')
    or not (load_swept.orphans | default({}) or load_swept.silent or load_swept.left or load_cluster.remove_orphans)

- name: Finish cleaning the host
  vars:
    load_answer: "{{ hostvars[load_cluster.generator].load_owners | default({}) }}"
    # Trust Warren's container records only if the cluster has a leader, because they may otherwise be out of date.
    load_proven: "{{ load_answer.container_ids is defined and load_answer.leader | default(none) is not none }}"
    load_unowned: >-
      {{ load_swept.orphans | default({}) | dictsort | rejectattr(0, 'in', (load_answer.container_ids | default({})).values() | list | flatten) | list }}
  block:
    - name: Report containers of unknown origin
      ansible.builtin.debug:
        msg: >-
          These containers belong to no service and no known run: {{ load_unowned | map('join', ' ') | join(', ') }}.
          {{ 'They are being removed.' if load_cluster.remove_orphans else 'Run this playbook with -e orphans=remove to remove them.' }}
      when: load_proven and load_unowned | length > 0

    - name: Remove containers of unknown origin
      warren.load._call:
        call: _containers
        _sockets: "{{ lookup('warren.load._run', 'runtimes')[inventory_hostname].sockets.values() | unique | list }}"
        ids: "{{ load_unowned | map('first') | list }}"
      register: load_orphans
      when: load_cluster.remove_orphans and load_proven and load_unowned | length > 0

    - name: Report containers whose origin could not be checked
      ansible.builtin.debug:
        msg: >-
          No leader answers, so these containers may belong to a service and were kept: {{ load_unowned | map('first') | join(', ') }}.
          Run this playbook again when the cluster has a leader.
      when: not load_proven and load_unowned | length > 0
      failed_when: load_cluster.remove_orphans

    - name: Report that unknown containers may be another Warren's
      ansible.builtin.debug:
        msg: Another Warren may use this host's containerd, so only the containers of known runs were removed.
      when: load_cluster.remove_orphans and not lookup('warren.load._run', 'runtimes')[inventory_hostname].exclusive

    - name: Check that no container is left
      ansible.builtin.fail:
        msg: >-
          {{ 'containerd does not answer: ' ~ load_swept.silent ~ '. ' ~ load_swept['_remedy'] ~ ' Then run this playbook again.' if load_swept.silent else
          '%d containers cannot be removed: check the log of containerd on this host.' | format(load_swept.left + load_orphans.left | default(0)) }}
      when: load_swept.silent != '' or load_swept.left + load_orphans.left | default(0) > 0
