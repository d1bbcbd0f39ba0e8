---
# Publishes only the host-specific variables of variables.yml, for the role's entry points that run on every host.
- name: Publish the released variables of the host
  ansible.builtin.set_fact:
    load_host: "{{ lookup('warren.load._released', 'host') }}"
    load_pulled: "{{ lookup('warren.load._released', 'pulled') }}"
    load_watched: "{{ lookup('warren.load._released', 'watched') }}"
    load_profiling: "{{ lookup('warren.load._released', 'profiling') }}"
    load_removed_containers: "{{ lookup('warren.load._released', 'removed_containers') }}"
    load_seen: "{{ lookup('warren.load._released', 'seen') }}"
    load_profiled: "{{ lookup('warren.load._released', 'profiled') }}"
    load_fault_asked: "{{ lookup('warren.load._released', 'fault_asked') }}"
    load_generator: "{{ lookup('warren.load._released', 'generator') }}"
  no_log: true  # the values are too long to print
