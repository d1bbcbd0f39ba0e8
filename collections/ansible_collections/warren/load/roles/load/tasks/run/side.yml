---
- name: Write a pending JUnit report
  warren.load._begin_junit:
    results_dir: "{{ warren_load_results_dir }}"
  register: load_junit

- name: Run and report
  block:
    - name: Start a cluster, and load it in turns with the other side
      warren.load._run: {stage: run_side}
  rescue:
    - name: Record why the run failed
      warren.load._fail:
