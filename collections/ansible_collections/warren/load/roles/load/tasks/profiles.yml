---
- name: Evaluate the profiles
  warren.load.profile_report:
    results: >-
      {{ load_hosts_profiling | map('extract', hostvars, 'load_profiling') | map('default', {}) | map(attribute='results', default=[])
         | flatten(levels=1) | rejectattr('pid', 'defined') | list
         + load_hosts_profiling | map('extract', hostvars, 'load_profiled') | map('default', {}) | map(attribute='results', default=[])
         | flatten(levels=1) | list }}
    folder: "{{ load_profiles_dir }}"
    services: "{{ load_leaks.churned | default(load_removed) }}"
    held_from: "{{ load_held.started | default(omit) }}"
    held_to: "{{ load_held.ended | default(omit) }}"
    held_replaced: "{{ load_replaced }}"
    first_create: "{{ load_created.first_sent | default(omit, true) }}"
    note: "{{ load_cluster.profile_note }}"
  register: load_profiles
  # With or without them, the results are written.
  failed_when: false
  changed_when: false
  vars:
    load_phase: profiles
    load_held: "{{ load_results.hold.measurements | default({}) }}"
    load_replaced: "{{ (load_held.churn | default({}, true)).created | default(0) }}"
    load_created: "{{ load_results.create.measurements | default({}) }}"
    # Only where all was removed again is the cluster as it was.
    load_removed: "{{ 0 if load_cluster.keep else load_created.created | default(0) + load_replaced | int }}"
    load_hosts_profiling: "{{ (load_cluster.profilers | map(attribute='host') | list + [load_cluster.generator]) | unique }}"
