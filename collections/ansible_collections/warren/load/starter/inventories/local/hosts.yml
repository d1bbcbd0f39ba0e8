---
# A Warren that already runs on this machine, as `sudo warren cluster init` starts it:
#
#   sudo .venv/bin/ansible-playbook -i inventories/local playbooks/load-small.yml
#
# Workers on this machine are found by themselves. For another API address than localhost:8080, add -e warren_load_api_address=HOST:PORT.
all:
  hosts:
    localhost:
      ansible_connection: local
      ansible_python_interpreter: "{{ ansible_playbook_python }}"
      warren_load_sandbox: false
managers:
  hosts:
    localhost:
generators:
  hosts:
    localhost:
