---
- name: Judge what was measured
  warren.load.judge:
    measurements: "{{ load_measurements }}"
    audit: "{{ load_outcome.audit }}"
    objectives: "{{ load_objectives }}"
    changes: "{{ load_objective_changes }}"
    scale: "{{ load_cluster.scale }}"
    scenario: "{{ load_scenario_read.judge_as }}"
    steps: "{{ lookup('warren.load._run', 'schedule.judged_apart') }}"
    absent: "{{ lookup('warren.load._run', 'schedule.absent') }}"
    fail_at: "{{ load_cluster.fail_at }}"
    marks: "{{ load_marks }}"
  register: load_judged
  # Reports are made of what it returns, also where ANSIBLE_NO_LOG hides the rest: it holds no secrets.
  no_log: false
  # Judged or not, the results are written.
  failed_when: false
  vars:
    load_phase: judge
    ansible_python_interpreter: "{{ load_cluster.python }}"
