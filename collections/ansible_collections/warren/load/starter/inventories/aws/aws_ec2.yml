---
# Hosts on AWS. hosts-up makes what this file finds: hosts of the name that stands behind tag:warren-load-run, in the one region below. For a second
# cluster copy the folder and change that name. Credentials come from where AWS's own tools take them: AWS_PROFILE, AWS_ACCESS_KEY_ID ...
plugin: amazon.aws.aws_ec2
regions:
  - eu-central-1
filters:
  tag:warren-load-run: cluster-1
  instance-state-name: running
hostnames:
  - name: instance-id
    prefix: tag:warren-load-role
    separator: "-"
# An instance's attributes are called aws_..., so that none of them is taken for a setting.
hostvars_prefix: aws_
# Avoids a deprecation warning. amazon.aws ignores the option before 11.5.0.
use_deprecated_tags: false
# Older versions of amazon.aws only have aws_tags, which newer ones deprecate.
groups:
  managers: (aws_ec2_tags | default(aws_tags))['warren-load-role'] == 'manager'
  workers: (aws_ec2_tags | default(aws_tags))['warren-load-role'] == 'worker'
  generators: (aws_ec2_tags | default(aws_tags))['warren-load-role'] == 'generator'
compose:
  ansible_host: aws_public_ip_address | default(aws_private_ip_address)
  warren_load_node_address: aws_private_ip_address
  warren_load_host_id: aws_instance_id
