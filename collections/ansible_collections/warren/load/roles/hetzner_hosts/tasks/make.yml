---
# First what costs nothing, then the servers, side by side. All of it carries the labels by which hosts-down finds it.
- name: Create the network and the hosts
  vars:
    hetzner_hosts_public_key: "{{ lookup('ansible.builtin.file', hetzner_hosts_settings.ssh_public_key) }}"
    hetzner_hosts_known_keys: >-
      {{ hetzner_hosts_keys.hcloud_ssh_key_info | default([])
         | selectattr('public_key', 'search', hetzner_hosts_public_key.split()[:2] | join(' ') | regex_escape) | list }}
    # The network outlives single hosts: it has no expiry of its own.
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

    # It guards the public side; the private network is the hosts' own.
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
      # Hetzner takes each key once a project, by whatever name.
      when: hetzner_hosts_known_keys | length == 0

    - name: Start stopped hosts
      hetzner.hcloud.server:
        id: "{{ item }}"
        state: started
      loop: "{{ hetzner_hosts_plan.asleep }}"

    - name: Create the hosts
      ansible.builtin.include_tasks: create_batch.yml
      loop: "{{ hetzner_hosts_plan.names.values() | flatten | batch(hetzner_hosts_at_a_time) | list }}"
      loop_control:
        loop_var: hetzner_hosts_names
        label: "{{ hetzner_hosts_names | first }} and more"
      vars:
        ansible_async_dir: "{{ hetzner_hosts_jobs }}"
        hetzner_hosts_key: "{{ (hetzner_hosts_known_keys | first | default({'name': hetzner_hosts_settings.resource})).name }}"
  rescue:
    - name: Report what failed
      ansible.builtin.import_tasks: refused.yml
