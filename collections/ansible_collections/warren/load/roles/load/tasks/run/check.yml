---
- name: Check the scenario, the objectives file and the disks
  warren.load._run: {stage: check}
