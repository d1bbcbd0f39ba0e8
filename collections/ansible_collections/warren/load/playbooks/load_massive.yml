---
# In the sandbox, 100 hollow (simulated) workers stand in for real worker nodes.
- name: Load-test with 1000 services of 10 containers
  ansible.builtin.import_playbook: load.yml
  vars: {warren_load_scale: massive}
