---
# Removes one batch of servers in parallel, at about 10 requests each. Errors are collected for the final report.
- name: Stay within the API rate limit
  ansible.builtin.include_tasks: wait_for_rate_limit.yml
  vars:
    hetzner_hosts_requests: "{{ hetzner_hosts_some | length * 10 }}"

- name: Start removing hosts
  hetzner.hcloud.server:
    id: "{{ item.id }}"
    state: absent
  loop: "{{ hetzner_hosts_some }}"
  loop_control:
    label: "{{ item.name }}"
  async: 600
  poll: 0
  changed_when: false
  register: hetzner_hosts_going

- name: Wait for removal up to {{ hetzner_hosts_some[-1].name }}
  ansible.builtin.async_status:
    jid: "{{ item.ansible_job_id }}"
  loop: "{{ hetzner_hosts_going.results }}"
  loop_control:
    label: "{{ item.item.name }}"
  register: hetzner_hosts_gone
  until: hetzner_hosts_gone.finished
  retries: 600
  delay: 1
  failed_when: false

- name: Remember the hosts that were not removed
  ansible.builtin.set_fact:
    hetzner_hosts_not_removed: >-
      {{ hetzner_hosts_not_removed + hetzner_hosts_gone.results | rejectattr('hcloud_server', 'defined') | map('combine', {'failed': true}) | list }}
