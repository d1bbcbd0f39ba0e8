---
# Creates one batch of servers in parallel. The module polls while a server starts, which takes about 35 requests.
- name: Stay within the API rate limit
  ansible.builtin.include_tasks: wait_for_rate_limit.yml
  vars:
    hetzner_hosts_requests: "{{ hetzner_hosts_names | length * 35 }}"

- name: Start creating hosts
  hetzner.hcloud.server:
    # Add the cluster's name, because server names must be unique in a project that other clusters may share.
    name: "{{ hetzner_hosts_settings.name }}-{{ item }}"
    server_type: "{{ hetzner_hosts_chosen_types[item.split('-')[0]] }}"
    image: "{{ hetzner_hosts_settings.image }}"
    location: "{{ hetzner_hosts_settings.place }}"
    ssh_keys: ["{{ hetzner_hosts_key }}"]
    firewalls: ["{{ hetzner_hosts_settings.resource }}"]
    private_networks: ["{{ hetzner_hosts_settings.resource }}"]
    enable_ipv6: false
    user_data: "{{ hetzner_hosts_plan.user_data }}"
    labels: "{{ hetzner_hosts_labels | combine({'warren-load-role': item.split('-')[0], 'warren-load-host': item}) }}"
    state: started
  loop: "{{ hetzner_hosts_names }}"
  # The module allows 30 minutes each for the creation, the start and the attachment to the network.
  async: 5500
  poll: 0
  changed_when: false
  register: hetzner_hosts_begun

- name: Wait for new hosts up to {{ hetzner_hosts_names | last }}
  ansible.builtin.async_status:
    jid: "{{ item.ansible_job_id }}"
  loop: "{{ hetzner_hosts_begun.results }}"
  loop_control:
    label: "{{ item.item }}"
  register: hetzner_hosts_made
  until: hetzner_hosts_made.finished
  retries: 5500
  delay: 1
  failed_when: false

- name: Remember the errors of this batch
  ansible.builtin.set_fact:
    hetzner_hosts_failed: "{{ hetzner_hosts_made.results | rejectattr('hcloud_server', 'defined') | map(attribute='msg', default='') | list }}"
