---
- name: Check the settings for Hetzner
  ansible.builtin.fail:
    msg: "{{ hetzner_hosts_errors | join('\n') }}"
  vars:
    # Listing and removing hosts needs no SSH key, and no setting that only describes new hosts.
    hetzner_hosts_errors: "{{ hetzner_hosts_settings['errors' if hetzner_hosts_creating | default(false) else 'access_errors'] }}"
  when: hetzner_hosts_errors | length > 0
