---
galaxy_info:
  author: warren.load contributors
  description: Run a load test on a Warren cluster
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  galaxy_tags: [benchmark, loadtest, orchestration]
dependencies: []
