---
# All that comes before the load. What fails on the way is remembered: verdict.yml fails the run when all is done.
- name: Reset the results of the run
  ansible.builtin.set_fact:
    load_begun: "{{ now(utc=true).isoformat() }}"
    load_trouble: "{{ load_bring_up_trouble | default('') or load_fault_refused }}"
    load_broken: >-
      {{ {'bring-up': load_bring_up_trouble} if load_bring_up_trouble | default('') else {'faults': load_fault_refused} if load_fault_refused else {} }}
    load_preflight: {}
    load_planned: {}
    load_companions: false
    load_sharers: "{{ lookup('warren.load._run', 'generators')[1:] }}"
    load_records: "{{ load_before }}"
    # The last result of each phase, for the user's own tasks.
    load_create: "{{ load_before.create | default({}) }}"
    load_await: "{{ load_before.await | default({}) }}"
    load_hold: {}
    load_settle: {}
    load_latency: "{{ load_before.latency | default({}) }}"
    load_throughput: "{{ load_before.throughput | default({}) }}"
    load_audit_writes: {}
    load_cleanup: {}
    load_judged: {}
    load_profiles: {}
    load_report: {}
  vars:
    # Results of a resumed run.
    load_before: "{{ (load_resumed | default({})).phases | default({}) }}"

- name: Prepare the load
  when: load_trouble == ''
  module_defaults: {group/warren.load.load: "{{ load_cluster.connection }}"}
  block:
    - name: Check the other generators
      ansible.builtin.fail:
        msg: "{{ lookup('warren.load._run', 'generators_refusal') }}"
      when: load_sharers | length > 0 and lookup('warren.load._run', 'generators_refusal') != ''
      vars:
        load_phase: preflight
    - name: Check the cluster
      ansible.builtin.import_tasks: preflight.yml
      # In check mode only where the run would find what is there now, and with what to ask it.
      when: not ansible_check_mode or (generator_python is defined and not load_cluster.ours)
    - name: Check that the services of the resumed run exist
      ansible.builtin.fail:
        msg: >-
          Run {{ load_run_id }} cannot be resumed, because only {{ load_there }} of its {{ load_created_before }} services are left: start a new run.
      when: load_cluster.resume != '' and load_there | int < load_created_before | int
      vars:
        load_phase: preflight
        load_there: "{{ (load_preflight.leftovers[load_run_id] | default({})).services | default(0) }}"
        load_created_before: "{{ load_results.create.measurements.created | default(0) + load_results.create.measurements.found | default(0) }}"
    - name: Plan the run
      ansible.builtin.import_tasks: plan.yml
    - name: Watch the processes
      # Included, as imported tasks that are skipped would register that over what this host has seen in a play of its own.
      ansible.builtin.include_tasks: watch.yml
      # In a playbook that has a play for it, every host has done so itself.
      when: not ansible_check_mode and not load_watched_apart | default(false)
    - name: Check that the images were pulled
      ansible.builtin.fail:
        msg: >-
          {% for reason, rows in load_not_pulled | groupby('msg') %}{{ rows | map(attribute='item') | map('first') | join(', ') }}: {{ reason }}
          {% endfor %}Nothing was created. Fix that, or let Warren pull the images (warren_load_image_pull=by-warren).
      when: load_not_pulled | length > 0
      vars:
        load_phase: preflight
        load_not_pulled: >-
          {{ load_samplers_on | map('extract', hostvars, 'load_pulled') | map('default', {}) | map(attribute='results', default=[])
             | flatten(levels=1) | selectattr('msg', 'defined') | rejectattr('unreachable', 'defined') | list }}
    - name: Tell the profilers that the load begins
      ansible.builtin.include_tasks: profile_load.yml
      when: not ansible_check_mode and load_cluster.profile
  rescue:
    - name: Remember the error
      ansible.builtin.include_tasks: remember.yml
