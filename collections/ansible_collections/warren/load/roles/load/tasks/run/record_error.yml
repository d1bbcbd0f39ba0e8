---
# Records a task's error from a rescue section. The run continues with its cleanup, and verdict.yml then fails the run.
- name: Record the error
  warren.load._run: {stage: record_error}
