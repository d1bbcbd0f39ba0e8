---
# Load-tests Warren every night, in network namespaces of one Linux runner.
# Fails if the run fails, or if it is worse than earlier nights, whose results it keeps in the cache.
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

      # A cache cannot be changed, so each night saves a new one. To start a new history, change `nights-1` in both keys.
      - id: earlier
        if: ${{ !cancelled() }}
        uses: actions/cache/restore@668228422ae6a00e4ad889ee87cd7109ec5666a7  # v5.0.4
        with:
          path: nights
          key: nights-1-${{ github.run_id }}-${{ github.run_attempt }}
          restore-keys: nights-1-
      - id: tonight
        name: Add this night to the history
        if: ${{ !cancelled() && steps.load-test.outputs.results }}
        run: install -D -m 644 "$RESULTS/results.json" "nights/$(basename "$RESULTS")/results.json"
        env:
          RESULTS: ${{ steps.load-test.outputs.results }}
      - if: ${{ !cancelled() && steps.tonight.outcome == 'success' }}
        uses: actions/cache/save@668228422ae6a00e4ad889ee87cd7109ec5666a7  # v5.0.4
        with:
          path: nights
          key: ${{ steps.earlier.outputs.cache-primary-key }}
      - if: ${{ !cancelled() && steps.tonight.outcome == 'success' }}
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with: {repository: OWNER/REPOSITORY, ref: COMMIT, path: warren-load, persist-credentials: false}
      - name: Compare with earlier nights
        if: ${{ !cancelled() && steps.tonight.outcome == 'success' }}
        working-directory: warren-load
        run: |
          make setup
          .venv/bin/ansible-playbook playbooks/history.yml -e gate=true -e warren_load_results_dir="$GITHUB_WORKSPACE/nights"
      - if: ${{ !cancelled() && steps.tonight.outcome == 'success' }}
        uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f  # v7.0.0
        with: {name: history, path: nights/history}
