---
- name: Check the settings for AWS
  ansible.builtin.fail:
    msg: "{{ aws_hosts_errors | join('\n') }}"
  vars:
    # Listing and removing hosts needs no SSH key, and no setting that only describes new hosts.
    aws_hosts_errors: "{{ aws_hosts_settings['errors' if aws_hosts_creating | default(false) else 'access_errors'] }}"
  when: aws_hosts_errors | length > 0
