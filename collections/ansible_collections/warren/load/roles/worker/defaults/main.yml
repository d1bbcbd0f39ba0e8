---
# Everything about the cluster, derived from the public variables; see role cluster. Set warren_load_*, never this.
worker_cluster: "{{ lookup('warren.load.cluster') }}"
worker_data_dir: "{{ worker_cluster.worker_dir }}/data"
worker_home: "{{ worker_cluster.worker_dir }}/home"
worker_log_file: "{{ worker_cluster.worker_dir }}/log"
# Its hollow stand-in has the last three.
worker_written: >-
  {{ [worker_data_dir, worker_home, worker_log_file, worker_log_file ~ '.1']
     + [worker_cluster.worker_dir] | product(['warren-simulator.pyz', 'ca.crt', 'stats.json']) | map('join', '/') | list }}
worker_cpu: 4
worker_memory: 8
worker_first_manager: "{{ worker_cluster.manager_hosts[0] }}"
# In check mode the program may not be there yet.
worker_program: "{{ binary_program | default({'path': worker_cluster.binary, 'flags': [], 'dialect': worker_cluster.dialect}) }}"
# "yes" for a worker that a run starts for itself, empty for one that is to stay.
worker_for_run: ""
# Whether this playbook started it, or its hollow stand-in; see role manager.
worker_started: >-
  {{ (worker_process.labels | default({})).run | default('') == 'yes'
     and (worker_process.started | default(false) or hostvars[worker_cluster.generator].load_lock.note is defined) }}
worker_process: "{{ worker_start if (worker_start | default({})).pid is defined else hollow_workers_host_start | default({}) }}"
# Labels without which nothing is stopped.
worker_stop_only: {}
