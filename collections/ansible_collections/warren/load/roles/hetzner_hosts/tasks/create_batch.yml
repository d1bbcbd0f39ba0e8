---
- name: Create a batch of hosts
  ansible.builtin.include_tasks: create_servers.yml

# Other clients of the project can exhaust the API rate limit. Server names are unique, so a retry creates no duplicates.
- name: Retry the batch if it was throttled
  ansible.builtin.include_tasks: create_servers.yml
  when:
    - hetzner_hosts_failed | length > 0
    - hetzner_hosts_failed | reject('search', 'rate_limit_exceeded') | list | length == 0

- name: Check that the hosts were created
  ansible.builtin.fail:
    msg: "{{ hetzner_hosts_failed | first }}"
  when: hetzner_hosts_failed | length > 0
