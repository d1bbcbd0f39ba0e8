---
- name: Check the settings
  warren.load._check_settings:
    playbook: "{{ settings_playbook | default('') }}"
    errors: "{{ lookup('warren.load.cluster').errors }}"
