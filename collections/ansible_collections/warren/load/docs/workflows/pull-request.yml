---
# Compares each pull request with its base, and fails if it is slower. Copy this file into .github/workflows of Warren's repository, and set the
# repository variable WARREN_LOAD_REPOSITORY to the OWNER/NAME of this one.
name: Compare with the base
on:
  pull_request:
    paths: ["**.go", go.mod, go.sum]
permissions:
  contents: read
concurrency:
  group: compare-${{ github.event.pull_request.number }}
  cancel-in-progress: true
jobs:
  compare:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - name: Check out warren.load
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with: {repository: "${{ vars.WARREN_LOAD_REPOSITORY }}", persist-credentials: false}
      - name: Check out the base
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with: {ref: "${{ github.event.pull_request.base.sha }}", path: base, persist-credentials: false}
      - name: Check out the pull request, merged into its base
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with: {path: new, persist-credentials: false}
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e  # v7.0.0
        with: {go-version-file: new/go.mod, cache-dependency-path: new/go.sum}
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97  # v7.0.0
        with: {python-version: "3.12"}
      - name: Build both
        run: |
          go build -C base -o "$RUNNER_TEMP/warren-base" ./cmd/warren
          go build -C new -o "$RUNNER_TEMP/warren-new" ./cmd/warren
      - name: Set up Ansible
        run: make setup
      - name: Compare
        run: >-
          sudo .venv/bin/ansible-playbook playbooks/ab.yml -e profile=true -e threshold=5
          -e base_binary="$RUNNER_TEMP/warren-base" -e new_binary="$RUNNER_TEMP/warren-new"
      - name: Own the results
        if: always()
        run: sudo chown -R "$(id -u)" results
      - name: Show the report
        if: always()
        run: cat results/latest-ab/report.md >> "$GITHUB_STEP_SUMMARY"
      - name: Keep the results
        if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f  # v7.0.0
        with: {name: comparison, path: results/ab-*/}
