---
# For rescue sections. The run goes on to its cleanup, and verdict.yml fails it.
- name: Record the error
  warren.load._run: {stage: record_error}
