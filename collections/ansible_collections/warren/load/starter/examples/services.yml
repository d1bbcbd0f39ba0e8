---
# Services of your own for any load playbook: ansible-playbook playbooks/load-small.yml -e services_file=examples/services.yml
#
# There are as many services as the scale or `services` says. Kinds take turns: here three of five are web servers. All keys can be left out.
# Values are taken as they are written. A file with secrets can be encrypted as a whole (ansible-vault encrypt).
- image: docker.io/library/nginx:alpine
  replicas: 3
  weight: 3
  env:
    NGINX_ENTRYPOINT_QUIET_LOGS: 1
- image: registry.k8s.io/pause:3.9
  replicas: 1
  weight: 2
  command: [/pause]
