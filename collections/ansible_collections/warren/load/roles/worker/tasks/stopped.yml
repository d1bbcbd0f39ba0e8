---
- name: Stop the worker
  warren.load._call:
    call: _process
    name: "{{ inventory_hostname }}"
    state: stopped
    pid_file: "{{ worker_cluster.worker_dir }}/pid.json"
    log_file: "{{ worker_log_file }}"
    _watch_for: "{{ _worker_watch_for | default('') }}"
    _look_for: ["{{ worker_cluster.node_dir }}/containerd", "{{ worker_cluster.node_dir }}-worker/containerd"]
    only_labels: "{{ worker_stop_only }}"
    unused: ["{{ worker_data_dir }}", "{{ worker_home }}"]
    # Do not wipe the node's whole directory: it also holds the files of containerd, which is still running.
    wipe: "{{ (worker_written if worker_cluster.wipe else []) + [worker_cluster.worker_dir ~ '/' ~ worker_cluster['_issued_name']] }}"
    wipe_labels: {run: "yes"}
  register: worker_stop
