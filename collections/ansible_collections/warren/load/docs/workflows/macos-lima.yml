---
# Builds Warren's main branch every night and load-tests it at scale small, in Lima VMs on one macOS runner. It must be an Intel runner: others
# cannot start VMs. Copy this file into .github/workflows of the repository with the playbooks.
# cluster-up installs containerd in the VMs.
name: Load test on macOS
on:
  schedule: [{cron: "47 2 * * *"}]
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: load-test-macos
env:
  INVENTORY: inventories/lima
  MANAGERS: "1"
  WORKERS: "1"
jobs:
  load-test:
    runs-on: macos-15-intel
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with: {persist-credentials: false}
      - name: Check out Warren
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with: {repository: cuemby/warren, path: warren, persist-credentials: false}
      - uses: actions/setup-go@b7ad1dad31e06c5925ef5d2fc7ad053ef454303e  # v7.0.0
        with: {go-version-file: warren/go.mod, cache-dependency-path: warren/go.sum}
      - uses: actions/setup-python@5fda3b95a4ea91299a34e894583c3862153e4b97  # v7.0.0
        with: {python-version: "3.12"}
      - name: Build Warren for Linux, which the VMs run
        run: go build -C warren -o "$GITHUB_WORKSPACE/warren-linux" ./cmd/warren
        env: {GOOS: linux, GOARCH: amd64, CGO_ENABLED: "0"}
      - name: Install Lima
        # From Lima's release: Homebrew no longer builds bottles for Intel Macs.
        run: |
          gh release download --repo lima-vm/lima --pattern 'lima-[0-9]*-Darwin-x86_64.tar.gz' --output "$RUNNER_TEMP/lima.tar.gz"
          gh attestation verify --owner lima-vm "$RUNNER_TEMP/lima.tar.gz"
          mkdir "$RUNNER_TEMP/lima"
          tar -xzf "$RUNNER_TEMP/lima.tar.gz" -C "$RUNNER_TEMP/lima"
          echo "$RUNNER_TEMP/lima/bin" >> "$GITHUB_PATH"
        env:
          GH_TOKEN: ${{ github.token }}
      - name: Keep the images of VMs
        uses: actions/cache@27d5ce7f107fe9357f9df03efb73ab90386fccae  # v5.0.5
        with:
          path: ~/Library/Caches/lima
          key: lima-images-${{ hashFiles('collections/ansible_collections/warren/load/roles/lima_hosts/**') }}
      - name: Set up Ansible
        run: make setup
      - name: Create hosts
        run: .venv/bin/ansible-playbook -i "$INVENTORY" playbooks/hosts-up.yml -e managers="$MANAGERS" -e workers="$WORKERS"
      - name: Start Warren
        run: .venv/bin/ansible-playbook -i "$INVENTORY" playbooks/cluster-up.yml -e warren_load_binary="$GITHUB_WORKSPACE/warren-linux"
      - name: Load test
        run: >-
          .venv/bin/ansible-playbook -i "$INVENTORY" playbooks/load-small.yml -e warren_load_binary="$GITHUB_WORKSPACE/warren-linux"
          -e profile=true
      - name: Remove hosts
        if: always()
        run: .venv/bin/ansible-playbook -i "$INVENTORY" playbooks/hosts-down.yml -e confirm=yes
      - name: Show the report
        if: always()
        run: cat results/latest/report.md >> "$GITHUB_STEP_SUMMARY"
      - name: Keep the results
        if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f  # v7.0.0
        with: {name: load-test-macos, path: results/}
      - name: Keep the profiles
        if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f  # v7.0.0
        with: {name: load-test-macos-profiles, path: results/2*/profiles/}
      - name: Keep the JUnit report
        if: always()
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f  # v7.0.0
        with: {name: load-test-macos-junit, path: results/junit.xml}
