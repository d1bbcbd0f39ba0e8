---
- name: Clear the network namespace of containers
  when: containerd_here and not _containerd_stays | default(false)
  block:
    # Warren leaves its containers running when it exits. The caller's CONTAINERD_ADDRESS would lead ctr to the user's own containerd.
    - name: Stop and delete the containers
      ansible.builtin.shell: |
        export CONTAINERD_ADDRESS=/run/containerd/containerd.sock
        test -S "$CONTAINERD_ADDRESS" || exit 0
        for task in $(ctr --namespace warren tasks list --quiet); do ctr --namespace warren tasks kill --signal KILL "$task" && echo "$task"; done
        for task in $(ctr --namespace warren tasks list --quiet); do ctr --namespace warren tasks delete --force "$task"; done
        for container in $(ctr --namespace warren containers list --quiet); do ctr --namespace warren containers delete "$container"; done
      register: containerd_ended
      changed_when: containerd_ended.stdout != ''

    - name: Stop containerd
      warren.load._call:
        call: _process
        name: containerd
        state: stopped
        pid_file: "{{ containerd_dir }}/pid.json"

- name: Stop the registry
  warren.load._call:
    call: _process
    name: The registry
    state: stopped
    pid_file: "{{ item }}/registry.json"
    wipe: "{{ [] if containerd_here else [item ~ '/images.tar'] }}"
  # On a host of the group managers, the worker's folder depends on how many managers were started.
  loop: >-
    {{ [containerd_cluster.node_dir ~ '/containerd', containerd_cluster.node_dir ~ '-worker/containerd']
       if inventory_hostname in groups['managers'] | default([]) else [containerd_dir] }}
