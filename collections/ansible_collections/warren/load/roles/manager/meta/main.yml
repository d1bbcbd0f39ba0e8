---
galaxy_info:
  author: warren.load contributors
  description: Start and stop simulated or real Warren managers
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  galaxy_tags: [benchmark, loadtest, orchestration]
dependencies: []
