---
# The cluster's settings, derived from the warren_load_* variables (see role cluster). Set those; do not override this variable.
worker_cluster: "{{ lookup('warren.load.cluster') }}"
worker_data_dir: "{{ worker_cluster.worker_dir }}/data"
worker_home: "{{ worker_cluster.worker_dir }}/home"
worker_log_file: "{{ worker_cluster.worker_dir }}/log"
# The paths that a worker writes. The last four belong to a hollow worker.
worker_written: >-
  {{ [worker_data_dir, worker_home, worker_log_file, worker_log_file ~ '.1']
     + [worker_cluster.worker_dir] | product(['warren-simulator.pyz', 'ca.crt', 'stats.json', 'containers.log']) | map('join', '/') | list }}
worker_cpu: 4
worker_memory: 8
worker_first_manager: "{{ worker_cluster.manager_hosts[0] }}"
# In check mode the program may not be there yet.
worker_program: "{{ binary_program | default({'path': worker_cluster.binary, 'flags': [], 'dialect': worker_cluster.dialect}) }}"
# "yes" if a run starts the worker only for itself; empty if it keeps running afterwards.
worker_for_run: ""
# Whether this playbook started the worker, real or hollow, or took over one that an earlier run left behind.
worker_started: >-
  {{ (worker_process.labels | default({})).run | default('') == 'yes'
     and (worker_process.started | default(false) or hostvars[worker_cluster.generator].load_lock.note is defined) }}
worker_process: "{{ worker_start if (worker_start | default({})).pid is defined else hollow_workers_host_start | default({}) }}"
# The worker is stopped only if its process has these labels.
worker_stop_only: {}
