---
# A load that reaches every node. Warren puts all replicas on one worker, but a global service has one container on each.
# So `services` is the number of containers on each node:
#
#     ansible-playbook playbooks/load-custom.yml -e services_file=examples/global-services.yml -e services=6 -e warren_load_workers=100
- mode: global
