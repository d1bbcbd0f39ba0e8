---
- name: Verify that nothing of the run is left in the cluster
  hosts: localhost
  gather_facts: false
  vars:
    wire: "{{ lookup('warren.load.cluster').connection }}"
  tasks:
    - name: Ask the cluster for its state
      warren.load.cluster_info:
        managers: "{{ wire.managers }}"
        ca_file: "{{ wire.ca_file }}"
      register: cluster

    - name: Check that the cluster runs and is empty
      ansible.builtin.assert:
        that:
          - cluster.leader is truthy
          - cluster.services == 0
          - cluster.container_records == 0
        fail_msg: "Left: {{ cluster.services }} services, {{ cluster.container_records }} container records"
        quiet: true

    - name: Check that no sampler is left
      ansible.builtin.assert:
        that: lookup('processes', warren_load_state_dir ~ '/sandbox/runs/sampler/settings.json', wantlist=true) | length == 0
        quiet: true
