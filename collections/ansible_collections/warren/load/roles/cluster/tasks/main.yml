---
- name: Check the settings
  warren.load._fail:
    msg: "{{ cluster_settings.errors | join('\n') }}"
  vars:
    cluster_settings: "{{ lookup('warren.load.cluster') }}"
  when: cluster_settings.errors | length > 0
