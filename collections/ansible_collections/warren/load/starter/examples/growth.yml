---
# ansible-playbook playbooks/scenario.yml -e scenario_file=examples/growth.yml
description: Does latency hold when the cluster has three times the services?
steps:
  - phase: create
  - phase: await
  - {id: disk, tasks: tasks/disk-usage.yml}
  - {id: before, phase: latency}
  - {id: grow, phase: create, with: {services: 100}}
  - phase: await
  - {id: after, phase: latency}
objectives:
  # The built-in latency objectives are judged for both steps. These two come on top.
  - {id: median-after-growth, path: steps.after.response_time.p50, unit: ms, limits: {target: 100}}
  - {id: state-size, path: steps.disk.size, unit: MB, limits: {target: 500}}
