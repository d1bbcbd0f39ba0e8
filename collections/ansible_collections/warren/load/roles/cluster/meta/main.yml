---
galaxy_info:
  author: warren.load contributors
  description: Check the settings of a Warren cluster and show its status
  license: GPL-3.0-or-later
  min_ansible_version: "2.22"
  galaxy_tags: [benchmark, loadtest, orchestration]
dependencies: []
