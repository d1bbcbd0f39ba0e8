---
# Load-tests Warren every night, in network namespaces of one Linux runner.
# Copy this file into .github/workflows, complete the job `build`, and replace OWNER/REPOSITORY and COMMIT with those of warren.load.
name: Load test on Linux
on:
  schedule: [{cron: "17 2 * * *"}]
  workflow_dispatch:
permissions:
  contents: read
concurrency:
  group: load-test-linux
jobs:
  build:
    runs-on: ubuntu-24.04
    timeout-minutes: 15
    steps:
      - name: Your build
        run: echo "Replace this step with steps that write Warren for linux/amd64 to bin/warren." && exit 1
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f  # v7.0.0
        with: {name: warren, path: bin/warren, if-no-files-found: error}

  load-test:
    needs: build
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    outputs:
      verdict: ${{ steps.load-test.outputs.verdict }}
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c  # v8.0.1
        with: {name: warren, path: bin}
      - id: load-test
        uses: OWNER/REPOSITORY/.github/actions/load-test@COMMIT
        with:
          binary: bin/warren
          playbook: load-small
          inventory: netns
          settings: |
            managers=1
            workers=2
            profile=true
