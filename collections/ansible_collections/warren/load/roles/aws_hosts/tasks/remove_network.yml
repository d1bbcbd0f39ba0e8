---
- name: Remove the security group
  amazon.aws.ec2_security_group:
    name: "{{ aws_hosts_settings.resource }}"
    vpc_id: "{{ item }}"
    state: absent
  loop: "{{ aws_hosts_vpc_ids }}"
  register: aws_hosts_groups_removed
  ignore_errors: true

- name: List the subnets
  amazon.aws.ec2_vpc_subnet_info:
    filters:
      vpc-id: "{{ aws_hosts_vpc_ids }}"
  register: aws_hosts_subnets
  ignore_errors: true
  when: aws_hosts_vpc_ids | length > 0

- name: Remove the subnets
  amazon.aws.ec2_vpc_subnet:
    vpc_id: "{{ item.vpc_id }}"
    cidr: "{{ item.cidr_block }}"
    state: absent
  loop: "{{ aws_hosts_subnets.subnets | default([]) }}"
  loop_control:
    label: "{{ item.cidr_block }}"
  register: aws_hosts_subnets_removed
  ignore_errors: true

- name: Remove the internet gateway
  amazon.aws.ec2_vpc_igw:
    vpc_id: "{{ item }}"
    state: absent
  loop: "{{ aws_hosts_vpc_ids }}"
  register: aws_hosts_gateways_removed
  ignore_errors: true

# An earlier attempt may have detached a gateway and then failed to delete it.
- name: List the remaining internet gateways
  amazon.aws.ec2_vpc_igw_info:
    filters: "{{ aws_hosts_mine }}"
  register: aws_hosts_gateways
  ignore_errors: true

- name: Remove detached internet gateways
  amazon.aws.ec2_vpc_igw:
    internet_gateway_id: "{{ item }}"
    state: absent
  loop: "{{ aws_hosts_gateways.internet_gateways | default([]) | rejectattr('attachments') | map(attribute='internet_gateway_id') | list }}"
  register: aws_hosts_detached_removed
  ignore_errors: true

- name: Remove the route table
  amazon.aws.ec2_vpc_route_table:
    vpc_id: "{{ item }}"
    tags: "{{ aws_hosts_route_tags }}"
    state: absent
  loop: "{{ aws_hosts_vpc_ids }}"
  register: aws_hosts_routes_removed
  ignore_errors: true

- name: Remove the network
  amazon.aws.ec2_vpc_net:
    vpc_id: "{{ item }}"
    state: absent
  loop: "{{ aws_hosts_vpc_ids }}"
  register: aws_hosts_vpcs_removed
  ignore_errors: true
