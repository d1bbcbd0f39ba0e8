---
# Creates the servers that hetzner_hosts_new names.
- name: Create hosts in batches
  block:
    - name: Create the hosts
      ansible.builtin.include_tasks: create_batch.yml
      loop: "{{ hetzner_hosts_new | batch(hetzner_hosts_at_a_time) | list }}"
      loop_control:
        loop_var: hetzner_hosts_names
        label: "{{ hetzner_hosts_names | first }} and more"
      vars:
        ansible_async_dir: "{{ hetzner_hosts_jobs }}"
  rescue:
    - name: Report what failed
      ansible.builtin.import_tasks: report_api_error.yml
