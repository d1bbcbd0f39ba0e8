---
- name: Verify that the run which died left something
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

    - name: Check that services exist, and no results
      ansible.builtin.assert:
        that:
          - cluster.services > 0
          - (warren_load_results_dir ~ '/latest/results.json') is not exists
        quiet: true

    - name: Check that the JUnit report shows the interruption
      ansible.builtin.assert:
        that:
          - junit is search('<error [^>]*type="interrupted"')
          - junit is search('name="plan"')
        quiet: true
      vars:
        junit: "{{ lookup('ansible.builtin.file', warren_load_results_dir ~ '/junit.xml') }}"

    - name: Check that the sampler still runs
      ansible.builtin.assert:
        that: lookup('processes', warren_load_state_dir ~ '/sandbox/runs/sampler/settings.json', wantlist=true) | length == 1
        quiet: true
