---
- name: Look for Warren's nodes
  warren.load._run: {stage: find_nodes}
  ignore_unreachable: true
