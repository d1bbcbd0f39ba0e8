---
# Runs on the workers' hosts. Keeps the containers of active runs and of other people's services.
- name: Skip a host without containers
  ansible.builtin.meta: end_role
  when: inventory_hostname not in lookup('warren.load._run', 'runtimes')

- name: Clean the host
  vars:
    load_run: "{{ hostvars[load_cluster.generator] }}"
    load_asked: "{{ load_run.load_found | default({}) }}"
    load_records: "{{ load_asked.container_ids | default({}) }}"
    load_going_on: "{{ [] if load_cluster.confirm else load_asked.claims | default([]) | selectattr('goes_on') | map(attribute='run_id') | list }}"
    load_runs: >-
      {{ [(load_run.load_journaled | default({})).runs | default({}) | dict2items, load_records | dict2items | selectattr('key') | list]
         | flatten(levels=1) }}
    # Include the containers that the cleanup found later, because Warren keeps creating containers until a run's services are deleted.
    load_late: "{{ (load_run.load_cleanup | default({})).containers.services | default([]) | map(attribute='ids') | list }}"
  block:
    - name: Remove the containers of earlier runs
      warren.load._call:
        call: _containers
        _sockets: "{{ lookup('warren.load._run', 'runtimes')[inventory_hostname].sockets.values() | unique | list }}"
        ids: "{{ [load_runs | rejectattr('key', 'in', load_going_on) | map(attribute='value') | list, load_late] | flatten | unique }}"
        # Omit the list of containers to keep if their owners are unknown: the cluster did not answer, or another Warren uses this containerd.
        known: >-
          {{ [load_records[''] | default([]), load_runs | selectattr('key', 'in', load_going_on) | map(attribute='value') | list] | flatten
             if load_asked.container_ids is defined and lookup('warren.load._run', 'runtimes')[inventory_hostname].exclusive else omit }}
        # Wait for Warren to stop the containers itself only if their services were just deleted.
        patience: "{{ lookup('warren.load._run', 'stop_time') if (load_run.load_cleanup | default({})).measurements is defined else 0 }}"
      register: load_swept

    - name: Skip the report if there were none
      ansible.builtin.meta: end_role
      when: load_swept.silent == '' and load_swept.running + load_swept.stopped == 0

    - name: Report the containers of earlier runs
      ansible.builtin.debug:
        msg: >-
          {{ 'containerd does not answer, so its containers are unknown: ' ~ load_swept.silent if load_swept.silent else
             'Earlier runs left %d running and %d stopped containers; %d remain.'
             | format(load_swept.running, load_swept.stopped, load_swept.left) }}
