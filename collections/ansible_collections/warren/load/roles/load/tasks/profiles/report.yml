---
- name: Evaluate the profiles
  warren.load._call:
    call: _profile_report
    results: >-
      {{ load_capture_hosts | map('extract', hostvars, 'load_captured') | map('default', {}) | map(attribute='results', default=[])
         | flatten(levels=1) }}
    folder: "{{ load_capture_dir }}"
    note: "{{ load_cluster.profile_note }}"
    earlier: "{{ load_cluster.results_dir }}"
    show: true
  register: load_shown
  vars:
    load_capture_hosts: "{{ load_cluster.profilers | map(attribute='host') | list }}"

- name: Check that profiles were taken
  ansible.builtin.fail:
    msg: "No profile was taken: {{ load_shown.profiles.unavailable | join(' ') | default('no process of this cluster is known.', true) }}"
  when:
    - load_shown.profiles is defined
    - load_shown.profiles.captures | length == 0
    - load_cluster.profile_note == ''
