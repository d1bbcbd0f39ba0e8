---
# Load-tests Warren every night, in Lima VMs on one macOS runner. Only Intel runners can start VMs.
# Copy this file into .github/workflows, complete the job `build`, and replace OWNER/REPOSITORY and COMMIT with those of warren.load.
name: Load test on macOS
on:
  schedule: [{cron: "47 2 * * *"}]
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: load-test-macos
jobs:
  build:
    runs-on: ubuntu-26.04
    timeout-minutes: 15
    steps:
      - name: Your build
        run: echo "Replace this step with steps that write Warren for linux/amd64 to bin/warren." && exit 1
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9  # v7.0.2
        with: {name: warren, path: bin/warren, if-no-files-found: error}

  load-test:
    needs: build
    runs-on: macos-26-intel
    timeout-minutes: 90
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333  # v8.0.2
        with: {name: warren, path: bin}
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
      - uses: OWNER/REPOSITORY/.github/actions/load-test@COMMIT
        with:
          binary: bin/warren
          playbook: load-small
          inventory: lima
          settings: |
            managers=1
            workers=1
            profile=true
