---
- name: Check that the sandbox can run a container
  warren.load._run: {stage: try_container}
