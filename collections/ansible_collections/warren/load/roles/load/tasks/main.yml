---
# The task files in this folder are the role's public entry points. The collection's playbooks use those in run/, cleanup/ and profiles/.
# Publish an error verdict and a placeholder JUnit report first, so that a run that is refused or killed still has both.
- name: Publish error as the preliminary verdict
  ansible.builtin.set_stats:
    aggregate: false
    data:
      warren_load: {verdict: error, green: false, run_id: "", results: ""}
  when: not ansible_check_mode

- name: Evaluate the settings
  warren.load._evaluate:
  register: _load_evaluated
  run_once: true
  no_log: true

- name: Write a pending JUnit report
  warren.load._begin_junit:
    results_dir: "{{ lookup('warren.load._setting', 'results_dir') | default(omit, true) }}"
  register: load_junit

- name: Check the settings
  ansible.builtin.import_role:
    name: warren.load.cluster
    rolespec_validate: false
  vars: {cluster_evaluated: true}

- name: Check the conditions for the run
  ansible.builtin.import_tasks: run/check.yml

- name: Look for running nodes
  ansible.builtin.import_tasks: run/survey.yml
  when: inventory_hostname in lookup('warren.load._run', 'hosts_to_survey')

- name: Check the running cluster
  ansible.builtin.import_tasks: run/decide.yml
  vars: {load_cannot_replace: true}

- name: Begin the run
  ansible.builtin.import_tasks: run/begin.yml

- name: Gather facts about the host
  ansible.builtin.import_tasks: run/inspect.yml

- name: Run the load test
  ansible.builtin.import_tasks: run.yml
  vars: {load_summary_at_end: true}

- name: Report the verdict
  ansible.builtin.import_tasks: run/verdict.yml
