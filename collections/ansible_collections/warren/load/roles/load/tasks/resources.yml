---
- name: Remove what Warren left of the run's containers
  warren.load.containers:
    ids: "{{ load_run.load_cleanup.containers.services | map(attribute='ids') | flatten }}"
    patience: "{{ load_stop_time }}"
  register: load_removed_containers
  loop: "{{ load_watched.results | default([]) | selectattr('pid', 'defined') | map(attribute='item') | list }}"
  loop_control: {label: "{{ item.host }}"}
  delegate_to: "{{ item.host }}"
  # Where they are to be kept, they are counted.
  check_mode: "{{ load_cluster.keep_left or ansible_check_mode }}"
  changed_when: false
  ignore_unreachable: true
  failed_when: false
  when:
    - item.host in load_cluster.container_hosts
    # While a service is there, Warren replaces its containers.
    - (load_run.load_cleanup | default({})).containers is defined
    - load_run.load_cleanup.measurements.services_left == 0
  vars:
    load_phase: resources

- name: Collect what the processes used
  warren.load.sampler:
    state: stopped
    dir: "{{ item.dir }}"
    # Of a run that was refused nothing is kept.
    run_id: "{{ load_run.load_run_id if load_measured else omit }}"
    steady_from: "{{ lookup('warren.load._run', 'steady_from') | default(omit, true) }}"
    steady_to: "{{ (load_run.load_cleanup | default({})).measurements.first_delete | default(omit, true) }}"
    shortest: "{{ load_shortest_trend }}"
    fetch_to: "{{ load_samples_dir if load_measured else omit }}"
    label: "{{ item.host }}"
  register: load_seen
  loop: "{{ load_watched.results | default([]) | selectattr('pid', 'defined') | map(attribute='item') | list }}"
  loop_control: {label: "{{ item.host }}"}
  delegate_to: "{{ item.host }}"
  changed_when: false
  ignore_unreachable: true
  failed_when: false
  vars:
    load_phase: resources
    load_measured: "{{ (load_run.load_planned | default({})).plan is defined }}"
    load_samples_dir: "{{ load_cluster.results_dir }}/{{ load_run.load_run_id }}/samples"

- name: Collect the profiles
  warren.load.profile:
    state: stopped
    dir: "{{ item.dir }}"
    run_id: "{{ load_run.load_run_id if load_measured else omit }}"
    fetch_to: "{{ load_profiles_dir if load_measured else omit }}"
  register: load_profiled
  loop: "{{ load_profiling.results | default([]) | selectattr('pid', 'defined') | map(attribute='item') | list }}"
  loop_control: {label: "{{ item.host }}"}
  delegate_to: "{{ item.host }}"
  changed_when: false
  ignore_unreachable: true
  failed_when: false
  when: load_cluster.profile
  vars:
    load_measured: "{{ (load_run.load_planned | default({})).plan is defined }}"
