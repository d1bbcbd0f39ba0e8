---
- name: Check the settings of the hosts
  warren.load._call:
    call: _check_settings
    playbook: "{{ settings_playbook | default('') }}"
    errors: "{{ lookup('warren.load._hosts').errors }}"
