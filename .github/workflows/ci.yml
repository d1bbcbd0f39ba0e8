---
# This repository's own tests. The examples for users are in docs/workflows.
name: CI
on:
  push:
    branches: [main]
  pull_request:
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: ci-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}
jobs:
  ubuntu:
    runs-on: ubuntu-26.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      # The runner has no micromamba, from which .ci/run would take these.
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0  # v7.1.0
        with:
          python-version: |
            3.10
            3.15
      - name: Install Python 3.9, which setup-python lacks for this runner
        run: make setup && .venv/bin/uv python install 3.9 && .venv/bin/uv python dir --bin >>"$GITHUB_PATH"
      - name: Run the checks and tests
        # Without root, it cannot install programs, and fails on the tests that are then skipped.
        run: sudo env "PATH=$PATH" .ci/run

  macos:
    runs-on: macos-26
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with: {fetch-depth: 0, persist-credentials: false}
      - uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0  # v7.1.0
        with: {python-version-file: .python-version}
      - name: Load-test the simulator
        run: make load-small
      - name: Run the quick tests
        if: ${{ !cancelled() }}
        # With CI set, a test that is skipped because it needs Linux or root would fail.
        run: env -u CI make test
