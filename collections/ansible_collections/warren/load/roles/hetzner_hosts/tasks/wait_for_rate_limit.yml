---
# Waits until the project may send hetzner_hosts_requests API requests. Its hourly budget refills at a steady rate.
- name: Read the API rate limit
  ansible.builtin.uri:
    url: "{{ hetzner_hosts_api }}/locations?per_page=1"
    headers:
      Authorization: "Bearer {{ lookup('ansible.builtin.env', 'HCLOUD_TOKEN') }}"
  register: hetzner_hosts_rate
  failed_when: false
  no_log: true

- name: Wait for the API rate limit
  vars:
    hetzner_hosts_hourly: "{{ hetzner_hosts_rate.ratelimit_limit | default(3600) | int }}"
    hetzner_hosts_short: >-
      {{ [hetzner_hosts_requests | int, hetzner_hosts_hourly] | min - hetzner_hosts_rate.ratelimit_remaining | default(hetzner_hosts_hourly) | int }}
    hetzner_hosts_wait: "{{ (hetzner_hosts_short | int * 3600 / hetzner_hosts_hourly | int(3600)) | round(0, 'ceil') | int }}"
  when: hetzner_hosts_short > 0
  block:
    - name: Announce the wait
      ansible.builtin.debug:
        msg: Waiting {{ hetzner_hosts_wait }} s for Hetzner's rate limit of {{ hetzner_hosts_hourly }} requests per hour.

    - name: Wait for the request budget to refill
      ansible.builtin.wait_for:
        timeout: "{{ hetzner_hosts_wait }}"
