---
# Creates the free resources, then one manager, then the other hosts. hosts-down finds all of them by their tags.
- name: Prepare the network and the key
  module_defaults:
    group/amazon.aws.aws:
      region: "{{ aws_hosts_settings.place }}"
  vars:
    # The network outlives individual hosts, so it gets no expiry time.
    aws_hosts_lasting_tags:
      Name: "{{ aws_hosts_settings.resource }}"
      warren-load-run: "{{ aws_hosts_settings.name }}"
      warren-load-owner: "{{ aws_hosts_settings.owner }}"
  block:
    - name: Create the network
      amazon.aws.ec2_vpc_net:
        name: "{{ aws_hosts_settings.resource }}"
        cidr_block: "{{ aws_hosts_network }}"
        tags: "{{ aws_hosts_lasting_tags }}"
      register: aws_hosts_vpc

    - name: Create the internet gateway
      amazon.aws.ec2_vpc_igw:
        vpc_id: "{{ aws_hosts_vpc.vpc.id }}"
        tags: "{{ aws_hosts_lasting_tags }}"
      register: aws_hosts_gateway

    - name: Create the subnet
      amazon.aws.ec2_vpc_subnet:
        vpc_id: "{{ aws_hosts_vpc.vpc.id }}"
        cidr: "{{ aws_hosts_plan.subnet }}"
        az: "{{ aws_hosts_plan.zone }}"
        map_public: true
        tags: "{{ aws_hosts_lasting_tags }}"
      register: aws_hosts_subnet

    - name: Route the subnet through the gateway
      amazon.aws.ec2_vpc_route_table:
        vpc_id: "{{ aws_hosts_vpc.vpc.id }}"
        subnets: ["{{ aws_hosts_subnet.subnet.id }}"]
        # Keep the other subnets, because hosts from an earlier attempt may be in another zone.
        purge_subnets: false
        routes:
          - dest: 0.0.0.0/0
            gateway_id: "{{ aws_hosts_gateway.gateway_id }}"
        tags: "{{ aws_hosts_lasting_tags | combine(aws_hosts_route_tags) }}"

    - name: Create the security group
      amazon.aws.ec2_security_group:
        name: "{{ aws_hosts_settings.resource }}"
        description: SSH from the caller, Warren among the hosts
        vpc_id: "{{ aws_hosts_vpc.vpc.id }}"
        rules:
          - proto: tcp
            ports: [22]
            cidr_ip: "{{ aws_hosts_ssh_from }}"
          # The ports of Warren's API and of Raft.
          - proto: tcp
            ports: [8080, 7946]
            group_name: "{{ aws_hosts_settings.resource }}"
        tags: "{{ aws_hosts_lasting_tags }}"
      register: aws_hosts_group

    - name: Upload your SSH key
      amazon.aws.ec2_key:
        name: "{{ aws_hosts_settings.resource }}"
        key_material: "{{ lookup('ansible.builtin.file', aws_hosts_settings.ssh_public_key) }}"
        tags: "{{ aws_hosts_lasting_tags }}"

    - name: Remember the key for later logins
      ansible.builtin.lineinfile:
        path: "{{ lookup('warren.load.host_keys', '_logins') }}"
        line: "{{ aws_hosts_settings.ssh_public_key }}"
        create: true
        mode: "0600"
      when: aws_hosts_plan.total > 0

    - name: Create the launch template for spot instances
      amazon.aws.ec2_launch_template:
        name: "{{ aws_hosts_settings.resource }}"
        instance_market_options:
          market_type: spot
        tags: "{{ aws_hosts_lasting_tags }}"
      when: aws_hosts_settings.spot

    - name: Start stopped hosts
      amazon.aws.ec2_instance:
        instance_ids: "{{ aws_hosts_plan.asleep }}"
        state: running
      when: aws_hosts_plan.asleep | length > 0
  rescue:
    - name: Report what failed
      ansible.builtin.import_tasks: report_api_error.yml

- name: Create the first manager
  ansible.builtin.include_tasks: create_hosts.yml
  vars:
    aws_hosts_batches: "{{ aws_hosts_plan.batches[: aws_hosts_plan.before_login] }}"
    aws_hosts_expected: "{{ aws_hosts_found.instances | length + aws_hosts_plan.before_login }}"
  when: aws_hosts_plan.total > 0

- name: Log in to the first manager
  ansible.builtin.include_role:
    name: warren.load.cluster
    tasks_from: first_login
    rolespec_validate: false
  vars:
    cluster_first_login:
      ssh_from: "{{ aws_hosts_ssh_from }}"
      pending: "{{ aws_hosts_plan.total - aws_hosts_plan.before_login }}"
  when: aws_hosts_plan.total > 0

- name: Create the other hosts
  ansible.builtin.include_tasks: create_hosts.yml
  vars:
    aws_hosts_batches: "{{ aws_hosts_plan.batches[aws_hosts_plan.before_login :] }}"
    aws_hosts_expected: "{{ aws_hosts_found.instances | length + aws_hosts_plan.total }}"
  when: aws_hosts_plan.total > aws_hosts_plan.before_login
