---
- name: Record why the worker is missing
  warren.load._run: {stage: record_missing_worker}
