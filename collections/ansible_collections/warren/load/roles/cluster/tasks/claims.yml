---
# A run from another controller is known only by its claim. A cluster that does not answer shows none.
- name: Look for runs in progress
  warren.load.cluster_info:
    # This controller may not have fetched the CA of our own cluster yet. Nothing is pinned, since that is for the plan to show.
    ca_file: "{{ none if cluster_settings.ours else cluster_settings.connection.ca_file }}"
    pin_file: ""
    watch_claims: true
  module_defaults: {group/warren.load.load: "{{ cluster_settings.connection }}"}
  register: cluster_claimed
  check_mode: false
  failed_when: false
  vars:
    cluster_settings: "{{ lookup('warren.load.cluster') }}"
    ansible_python_interpreter: "{{ cluster_settings.python }}"
  # All runs of a sandbox share its lock file.
  when: not cluster_settings.sandbox
