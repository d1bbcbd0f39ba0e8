---
# On every generator but the first, before the load. An error is remembered, and prepare.yml refuses the run.
- name: Prepare the generator
  block:
    - name: Install the libraries of the generator
      ansible.builtin.import_role:
        name: warren.load.generator
        rolespec_validate: false

    - name: Remove the files of earlier runs
      ansible.builtin.import_tasks: shares_removed.yml

    - name: Create the state folder of the cluster
      warren.load.state_folder:
        path: "{{ load_cluster.dir }}"
      changed_when: false

    - name: Remember that the generator is ready
      ansible.builtin.set_fact:
        load_generator: {run_id: "{{ load_run.load_run_id }}", error: ""}
  rescue:
    - name: Remember why the generator is not ready
      ansible.builtin.set_fact:
        load_generator: {run_id: "{{ load_run.load_run_id }}", error: "{{ ansible_failed_result.msg | default('unknown', true) }}"}
