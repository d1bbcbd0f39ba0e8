---
# Before the cluster is touched: what the generator can refuse, and the lock, so that nobody else starts, uses or stops this cluster meanwhile.
- name: Set the run ID
  ansible.builtin.set_fact:
    load_run_id: "{{ load_cluster.resume or now(utc=true, fmt='%Y%m%d-%H%M%S') ~ '-' ~ '%04x' | format(65536 | random) }}"
    load_lock: {}
    load_watched: {}
    load_seen: {}
    load_profiling: {}
    load_profiled: {}

- name: Check the objectives
  warren.load.judge:
    objectives: "{{ load_objectives }}"
    changes: "{{ load_objective_changes }}"
    scenario: "{{ load_scenario_read.judge_as }}"
    steps: "{{ lookup('warren.load._run', 'schedule.judged_apart') }}"
    absent: "{{ lookup('warren.load._run', 'schedule.absent') }}"
  vars:
    ansible_python_interpreter: "{{ load_cluster.python }}"
  when:
    - load_cluster.objectives_file != '' or load_scenario_read.objectives | length > 0
    # Where a first run would have to install its libraries, --check does not.
    - not ansible_check_mode or generator_python is defined

- name: Resume the killed run
  warren.load.resume:
    run_id: "{{ load_run_id }}"
    runs_dir: "{{ load_cluster.dir }}/runs"
    lock_file: "{{ load_cluster.lock_file }}"
    steps: "{{ lookup('warren.load._run', 'schedule.resumable') }}"
    services: "{{ load_cluster.services }}"
    replicas: "{{ load_cluster.replicas }}"
    image: "{{ load_cluster.images | first }}"
    kinds: "{{ load_cluster.kinds }}"
  register: load_resumed
  vars:
    ansible_python_interpreter: "{{ load_cluster.python }}"
  when: load_cluster.resume != ''

- name: Read the claims on the cluster
  ansible.builtin.import_role:
    name: warren.load.cluster
    tasks_from: claims
    rolespec_validate: false
  when: not ansible_check_mode

- name: Check that no other run has claimed the cluster
  ansible.builtin.fail:
    msg: "{{ cluster_claimed.in_use }}"
  when: cluster_claimed.in_use is defined

- name: Lock the first manager for this run
  ansible.builtin.import_role:
    name: warren.load.cluster
    tasks_from: manager_lock
    rolespec_validate: false
  vars:
    cluster_locking: {state: present, run_id: "{{ load_run_id }}", expiry: "{{ load_lock_expiry }}"}
  when: not ansible_check_mode

- name: Lock the cluster for this run
  warren.load.run_lock:
    path: "{{ load_cluster.lock_file }}"
    cluster: "{{ load_cluster.name }}"
    run_id: "{{ load_run_id }}"
    runs_dir: "{{ load_cluster.dir }}/runs"
    expiry: "{{ load_lock_expiry }}"
    silence: "{{ load_lock_silence }}"
  register: load_lock
  changed_when: false
  when: not ansible_check_mode
