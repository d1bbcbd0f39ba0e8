---
# The workers' hosts know why no container runs yet. The phase continues in the background, so a failure here does not end it.
- name: Show what the hosts do
  block:
    - name: Ask containerd for its progress
      warren.load.containers:
        doing: true
      register: load_doing
      # Warren places containers on the first workers first.
      loop: "{{ (load_cluster.container_hosts | sort)[:3] }}"
      delegate_to: "{{ item }}"
      changed_when: false
      ignore_unreachable: true
      failed_when: false

    - name: Show the progress of containerd
      ansible.builtin.debug:
        msg: >-
          {{ 'await      on ' ~ load_doing.results | selectattr('doing', 'defined') | map(attribute='item')
             | zip(load_doing.results | selectattr('doing', 'defined') | map(attribute='doing')) | map('join', ': ') | join('; on ') }}
      when: load_doing.results | selectattr('doing', 'defined') | list | length > 0
  rescue:
    - name: Report that the hosts did not answer
      ansible.builtin.debug:
        msg: await      the workers' hosts did not report the progress of containerd

- name: Continue to wait for the containers
  ansible.builtin.include_tasks: step_module.yml
  vars:
    load_job: "{{ load_step_result.job }}"
