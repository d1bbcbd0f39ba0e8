---
- name: Load-test a healthy sandbox, and one with each defect
  hosts: localhost
  gather_facts: false
  vars:
    # Else the two ends of a job may look in different homes.
    ansible_async_dir: "{{ lookup('env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/async"
    flip: "{{ item.defect or 'healthy' }}"
    settings:
      warren_load_port_base: "{{ item.port }}"
      warren_load_state_dir: "{{ warren_load_state_dir }}/{{ flip }}"
      warren_load_results_dir: "{{ warren_load_results_dir }}/{{ flip }}"
    seeded: "{{ {'warren_load_defects': item.defect} if item.defect else {} }}"
    command:
      - ansible-playbook
      - --inventory=inventories/sandbox
      - playbooks/load-small.yml
      - --extra-vars
      - "{{ verdict_flips_few | combine(verdict_flips_long if item.long is defined else {}, item.with | default({}), settings, seeded) | to_json }}"
  tasks:
    - name: Start the long load tests
      ansible.builtin.command:
        argv: "{{ command }}"
        chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      changed_when: true
      async: 900
      poll: 0
      register: verdict_flips_started
      loop: "{{ verdict_flips | selectattr('long', 'defined') }}"
      loop_control: {label: "{{ flip }}"}

    - name: Run the short load tests
      ansible.builtin.command:
        argv: "{{ command }}"
        chdir: "{{ lookup('env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      changed_when: true
      register: verdict_flips_short
      failed_when: verdict_flips_short.rc not in (0, 2)
      loop: "{{ verdict_flips | rejectattr('long', 'defined') }}"
      loop_control: {label: "{{ flip }}"}

    - name: Wait for the long load tests
      ansible.builtin.async_status:
        jid: "{{ run.ansible_job_id }}"
      register: verdict_flips_ended
      until: verdict_flips_ended is finished
      failed_when: verdict_flips_ended is finished and verdict_flips_ended.rc not in (0, 2)
      retries: 400
      delay: 2
      loop: "{{ verdict_flips_started.results }}"
      loop_control: {loop_var: run, label: "{{ run.item.defect or 'healthy' }}"}

    - name: Save exit codes and verdicts
      ansible.builtin.copy:
        content: "{{ endings | to_nice_json }}"
        dest: "{{ warren_load_results_dir }}/endings.json"
        mode: "0644"
      vars:
        endings: >-
          {%- set told = {} -%}
          {%- for run in verdict_flips_short.results + verdict_flips_ended.results -%}
          {#- An invalid verdict only counts the objectives. The problems at the top of the summary name them. -#}
          {%- set start = 'Load Test Results' if 'verdict: invalid' in run.stdout else 'Verdict:' -%}
          {%- set said = run.stdout.partition(start)[2].partition('Test Configuration:')[0].partition('PLAY RECAP')[0].split() | join(' ') -%}
          {%- set _ = told.update({(run.item if run.item is defined else run.run.item).defect: {'rc': run.rc, 'said': said}}) -%}
          {%- endfor -%}
          {{ told }}
