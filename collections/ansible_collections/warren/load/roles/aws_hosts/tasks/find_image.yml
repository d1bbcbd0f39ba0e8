---
- name: Find the machine image
  amazon.aws.ec2_ami_info:
    region: "{{ aws_hosts_settings.place }}"
    owners: "{{ omit if aws_hosts_by_id else aws_hosts_image_owner }}"
    image_ids: "{{ aws_hosts_settings.image if aws_hosts_by_id else omit }}"
    filters: "{{ {} if aws_hosts_by_id else {'name': aws_hosts_image_names, 'state': 'available'} }}"
  register: aws_hosts_images
  failed_when: false
  vars:
    aws_hosts_by_id: "{{ aws_hosts_settings.image is match('ami-') }}"
    aws_hosts_image_names: ["{{ aws_hosts_settings.image }}-amd64-*", "{{ aws_hosts_settings.image }}-arm64-*"]

- name: Check that the machine image exists
  ansible.builtin.fail:
    msg: >-
      warren_load_machine_image: {{ aws_hosts_settings.place }} has no image {{ aws_hosts_settings.image }} that you may use; give the id of one (ami-...).
  when: aws_hosts_images.images | default([], true) | length == 0
