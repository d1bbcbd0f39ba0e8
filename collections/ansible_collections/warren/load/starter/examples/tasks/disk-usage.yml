---
- name: Measure the cluster's folder on the generator
  ansible.builtin.command:
    argv: [du, -sk, "{{ load_cluster.dir }}"]
  register: disk_usage
  changed_when: false
  failed_when: disk_usage.stdout == ''  # files come and go while du runs

- name: Return its size
  ansible.builtin.set_fact:
    load_step_measurements:
      size: {value: "{{ disk_usage.stdout.split()[0] }}", unit: KB}
