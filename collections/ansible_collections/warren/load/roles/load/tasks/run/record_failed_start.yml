---
- name: Record a crash at start-up
  warren.load._run: {stage: record_failed_start}
