---
# Launches the batches of hosts in aws_hosts_batches, and waits until the expected number of hosts is running.
- name: Launch hosts and wait for them
  module_defaults:
    group/amazon.aws.aws:
      region: "{{ aws_hosts_settings.place }}"
  block:
    # Use include_tasks, so that the first failed batch ends the loop.
    - name: Create the hosts
      ansible.builtin.include_tasks: launch_batch.yml
      loop: "{{ aws_hosts_batches }}"
      loop_control:
        loop_var: aws_hosts_batch

    - name: Wait for the hosts to start
      amazon.aws.ec2_instance_info:
        filters: "{{ aws_hosts_mine | combine({'instance-state-name': 'running'}) }}"
      register: aws_hosts_running
      until: aws_hosts_running.instances | default([]) | length >= aws_hosts_expected | int
      retries: 60
      delay: 10
      failed_when: false

    - name: Check that all hosts started
      ansible.builtin.fail:
        msg: "{{ aws_hosts_running.msg | default('some hosts were not running after 10 minutes') }}"
      when: aws_hosts_running.instances | default([]) | length < aws_hosts_expected | int
  rescue:
    - name: Report what failed
      ansible.builtin.import_tasks: report_api_error.yml
