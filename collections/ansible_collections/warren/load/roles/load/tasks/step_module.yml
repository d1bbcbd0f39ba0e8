---
- name: "{{ load_step.title }}"
  warren.load._phase:
    step: "{{ load_step }}"
    job: "{{ load_job | default(omit) }}"
  register: load_step_result
  vars:
    ansible_python_interpreter: "{{ load_cluster.python }}"

- name: Ask the hosts why no container runs
  ansible.builtin.include_tasks: await_hosts.yml
  when: load_step_result.job is defined
