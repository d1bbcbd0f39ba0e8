---
# A cluster that is already there. Give the API address of one of its managers:
#
#   ansible-playbook -i inventories/static playbooks/load-small.yml -e warren_load_endpoint=10.0.0.1:8080
#
# or write it into group_vars/all.yml, or list its managers here. Writes follow the leader, so with more than one manager list them all, each
# with its Raft address where that is not port 7946. Nothing is started, stopped or installed on them; they are asked for the memory of their
# manager process where Ansible can log in. With warren_load_binary, cluster-up starts a cluster on them instead: see group_vars/managers.yml.
managers:
  hosts: {}
#    manager-1: {ansible_host: 10.0.0.1}
#    manager-2: {ansible_host: 10.0.0.2, warren_load_raft_address: "10.0.0.2:7946"}
workers:
  hosts: {}
# hollow_workers:          # these hosts share the hollow nodes of warren_load_workers
#   hosts:
#     cheap-1: {ansible_host: 10.0.3.1}
generators:
  hosts:
    localhost:
      ansible_connection: local
      ansible_python_interpreter: "{{ ansible_playbook_python }}"
