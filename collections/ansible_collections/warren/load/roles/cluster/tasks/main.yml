---
# A run or series has evaluated them at its start, but may have added hosts since.
# The lookups find the values under one name, whichever role has evaluated them.
- name: Evaluate the settings  # noqa: var-naming[no-role-prefix]
  warren.load._call:
    call: _evaluate
    anew: "{{ not cluster_evaluated | default(false) }}"
  register: _load_evaluated
  run_once: true
  no_log: true

- name: Check the settings
  warren.load._call:
    call: _check_settings
    playbook: "{{ settings_playbook | default('') }}"
    errors: "{{ cluster_settings.errors | reject('in', cluster_settings['_start_errors'] if cluster_starts_nothing else []) | list }}"
  vars:
    cluster_settings: "{{ lookup('warren.load.cluster') }}"
    cluster_starts_nothing: "{{ settings_playbook | default('') in ['cluster-down', 'cluster-status', 'diagnose', 'cleanup', 'capture-profiles'] }}"
