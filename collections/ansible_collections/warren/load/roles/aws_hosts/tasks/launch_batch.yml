---
# Launches one batch of hosts. The module backs off and retries while AWS throttles requests or has no free instances.
- name: Launch a batch of {{ aws_hosts_batch.role ~ 's' }}
  amazon.aws.ec2_instance:
    count: "{{ aws_hosts_batch.count }}"
    name: "{{ aws_hosts_settings.resource }}-{{ aws_hosts_batch.role }}"
    tags: "{{ aws_hosts_tags | combine({'warren-load-role': aws_hosts_batch.role}) }}"
    instance_type: "{{ aws_hosts_settings.types[aws_hosts_batch.role] }}"
    image_id: "{{ aws_hosts_plan.images[aws_hosts_batch.role].image_id }}"
    launch_template: "{{ {'name': aws_hosts_settings.resource} if aws_hosts_settings.spot else omit }}"
    key_name: "{{ aws_hosts_settings.resource }}"
    vpc_subnet_id: "{{ aws_hosts_subnet.subnet.id }}"
    security_group: "{{ aws_hosts_group.group_id }}"
    network_interfaces:
      - assign_public_ip: true
    volumes:
      - device_name: "{{ aws_hosts_plan.images[aws_hosts_batch.role].root_device_name }}"
        ebs: "{{ aws_hosts_plan.volumes[aws_hosts_batch.role] }}"
    metadata_options: {http_tokens: required}
    instance_initiated_shutdown_behavior: terminate
    user_data: "{{ aws_hosts_user_data }}"
    state: running
    wait: false
  register: aws_hosts_made
  failed_when: false

- name: Check that the batch was launched
  ansible.builtin.fail:
    msg: "{{ aws_hosts_made.msg | default('') }}"
  when: aws_hosts_made.instance_ids is not defined
