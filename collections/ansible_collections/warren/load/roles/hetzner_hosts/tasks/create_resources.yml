---
# Creates the free resources, then one manager, then the other servers. hosts-down finds all of them by their labels.
- name: Prepare the network and the key
  vars:
    hetzner_hosts_public_key: "{{ lookup('ansible.builtin.file', hetzner_hosts_settings.ssh_public_key) }}"
    hetzner_hosts_known_keys: >-
      {{ hetzner_hosts_keys.hcloud_ssh_key_info | default([])
         | selectattr('public_key', 'search', hetzner_hosts_public_key.split()[:2] | join(' ') | regex_escape) | list }}
    # The network outlives individual hosts, so it gets no expiry time.
    hetzner_hosts_lasting_labels:
      warren-load-run: "{{ hetzner_hosts_settings.name }}"
      warren-load-owner: "{{ hetzner_hosts_settings.owner }}"
  block:
    - name: Create the network
      hetzner.hcloud.network:
        name: "{{ hetzner_hosts_settings.resource }}"
        ip_range: "{{ hetzner_hosts_network }}"
        labels: "{{ hetzner_hosts_lasting_labels }}"

    - name: Create the subnet
      hetzner.hcloud.subnetwork:
        network: "{{ hetzner_hosts_settings.resource }}"
        ip_range: "{{ hetzner_hosts_network }}"
        network_zone: "{{ hetzner_hosts_zones[hetzner_hosts_settings.place] | default('eu-central') }}"
        type: cloud

    # The firewall filters only public traffic. Only the cluster's hosts are on the private network.
    - name: Create the firewall
      hetzner.hcloud.firewall:
        name: "{{ hetzner_hosts_settings.resource }}"
        labels: "{{ hetzner_hosts_lasting_labels }}"
        rules:
          - description: SSH from the caller
            direction: in
            protocol: tcp
            port: "22"
            source_ips: "{{ hetzner_hosts_ssh_from }}"

    - name: Look for your SSH key
      hetzner.hcloud.ssh_key_info:
      register: hetzner_hosts_keys

    - name: Upload your SSH key
      hetzner.hcloud.ssh_key:
        name: "{{ hetzner_hosts_settings.resource }}"
        public_key: "{{ hetzner_hosts_public_key }}"
        labels: "{{ hetzner_hosts_lasting_labels }}"
      # Hetzner accepts each key only once per project, even under another name.
      when: hetzner_hosts_known_keys | length == 0

    - name: Remember the name of the key in the project
      ansible.builtin.set_fact:
        hetzner_hosts_key: "{{ (hetzner_hosts_known_keys | first | default({'name': hetzner_hosts_settings.resource})).name }}"

    - name: Remember the key for later logins
      ansible.builtin.lineinfile:
        path: "{{ lookup('warren.load.host_keys', '_logins') }}"
        line: "{{ hetzner_hosts_settings.ssh_public_key }}"
        create: true
        mode: "0600"
      when: hetzner_hosts_plan.total > 0

    - name: Start stopped hosts
      hetzner.hcloud.server:
        id: "{{ item }}"
        state: started
      loop: "{{ hetzner_hosts_plan.asleep }}"
  rescue:
    - name: Report what failed
      ansible.builtin.import_tasks: report_api_error.yml

- name: Create the first manager
  ansible.builtin.include_tasks: create_hosts.yml
  vars:
    hetzner_hosts_new: "{{ hetzner_hosts_plan.names.manager[: hetzner_hosts_plan.before_login] }}"

- name: Log in to the first manager
  ansible.builtin.include_role:
    name: warren.load.cluster
    tasks_from: first_login
    rolespec_validate: false
  vars:
    cluster_first_login:
      ssh_from: "{{ hetzner_hosts_ssh_from }}"
      pending: "{{ hetzner_hosts_plan.total - hetzner_hosts_plan.before_login }}"
  when: hetzner_hosts_plan.total > 0

- name: Create the other hosts
  ansible.builtin.include_tasks: create_hosts.yml
  vars:
    hetzner_hosts_new: "{{ (hetzner_hosts_plan.names.values() | flatten)[hetzner_hosts_plan.before_login :] }}"
