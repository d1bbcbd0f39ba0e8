---
# An image with everything that the playbooks and the cloud inventories need:
#
#   ansible-builder build -t warren-load
#   ansible-navigator run playbooks/load-small.yml -m stdout --eei warren-load --pull-policy missing
#
# The collection brings its own Python requirements (its meta/execution-environment.yml).
version: 3
images:
  base_image:
    name: quay.io/fedora/fedora:45  # the first whose python3 is 3.15
additional_build_files:
  - src: collections/ansible_collections/warren/load
    dest: warren
dependencies:
  # Fedora's image has no Python, and ansible-builder needs it before it installs the `system` packages.
  python_interpreter: {package_system: python3, python_path: /usr/bin/python3}
  ansible_core: {package_pip: ansible-core>=2.22}
  ansible_runner: {package_pip: ansible-runner>=2.4}
  galaxy:
    collections:
      - {name: ./warren, type: dir}
      - {name: amazon.aws, version: ">=10.0.0"}
      - {name: hetzner.hcloud, version: ">=6.4.0"}
      - {name: google.cloud, version: ">=1.10.0"}
  python:
    - boto3>=1.34
    - google-auth>=2.23
    - google-re2>=1.1
    - python-dateutil>=2.7.5
    - requests>=2.31
  system:
    - openssh-clients
    - python3-pip
