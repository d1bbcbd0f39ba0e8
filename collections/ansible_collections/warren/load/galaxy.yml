---
namespace: warren
name: load
version: 0.12.0
readme: README.md
authors:
  - warren.load contributors
description: Load tester for Warren clusters, with a sandbox that needs no root, no VM and no Warren
license:
  - GPL-3.0-or-later
tags:
  - benchmark
  - cluster
  - containers
  - infrastructure
  - loadtest
  - orchestration
  - performance
  - testing
  - tools
  - warren
dependencies: {}
# A placeholder, because Galaxy requires a repository. Replace it before you publish the collection.
repository: https://warren-load.example/repository
build_ignore:
  - .ansible
  - .cache
  - .coverage*
  - .hypothesis
  - .mypy_cache
  - .pytest_cache
  - .ruff_cache
  - .venv*
  - __pycache__
  - "*.tar.gz"
  - changelogs/.plugin-cache.yaml
  - results
  - tests/output
