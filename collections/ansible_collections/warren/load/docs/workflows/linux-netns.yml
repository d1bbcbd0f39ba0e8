---
# Every night, load-tests Warren in network namespaces of one Linux runner, and compares it side by side with the tag `accepted`.
# Fails if the load test fails, or if tonight's build is slower. To accept a change, move the tag.
# Copy this file into .github/workflows, complete the job `build`, and replace OWNER/REPOSITORY and COMMIT with those of warren.load.
name: Load test on Linux
on:
  schedule: [{cron: "17 2 * * *"}]
  workflow_dispatch:
    inputs:
      new-history: {description: Start the charts with this run if the cache has no earlier nights, type: boolean}
permissions:
  contents: read
concurrency:
  group: load-test-linux
jobs:
  build:
    runs-on: ubuntu-26.04
    timeout-minutes: 15
    strategy:
      matrix:
        include:
          - {side: base, commit: refs/tags/accepted}
          - {side: new, commit: "${{ github.sha }}"}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with: {ref: "${{ matrix.commit }}", persist-credentials: false}
      - name: Your build
        run: echo "Replace this step with steps that write Warren for linux/amd64 to bin/warren." && exit 1
      - uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9  # v7.0.2
        with: {name: "warren-${{ matrix.side }}", path: bin/warren, if-no-files-found: error}

  compare:
    needs: build
    runs-on: ubuntu-26.04
    timeout-minutes: 45
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333  # v8.0.2
        with: {name: warren-base, path: base}
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333  # v8.0.2
        with: {name: warren-new, path: new}
      - uses: OWNER/REPOSITORY/.github/actions/load-test@COMMIT
        with:
          base-binary: base/warren
          binary: new/warren
          settings: |
            threshold=5

  load-test:
    needs: build
    runs-on: ubuntu-26.04
    timeout-minutes: 45
    outputs:
      verdict: ${{ steps.load-test.outputs.verdict }}
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333  # v8.0.2
        with: {name: warren-new, path: bin}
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

      # The rest only draws charts. A cache cannot be changed, so each night saves a new one.
      - id: earlier
        if: ${{ !cancelled() }}
        uses: actions/cache/restore@55cc8345863c7cc4c66a329aec7e433d2d1c52a9  # v6.1.0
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
      # A failed restore looks like an empty cache. Saving after it would replace the history with one night.
      - if: ${{ !cancelled() && !steps.earlier.outputs.cache-matched-key && !inputs.new-history }}
        run: echo "::warning::No earlier nights were restored, so this one is not saved. To start anew, run the workflow with new-history."
      - if: ${{ !cancelled() && steps.tonight.outcome == 'success' && (steps.earlier.outputs.cache-matched-key || inputs.new-history) }}
        uses: actions/cache/save@55cc8345863c7cc4c66a329aec7e433d2d1c52a9  # v6.1.0
        with:
          path: nights
          key: ${{ steps.earlier.outputs.cache-primary-key }}
      - if: ${{ !cancelled() && steps.tonight.outcome == 'success' }}
        uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with: {repository: OWNER/REPOSITORY, ref: COMMIT, path: warren-load, persist-credentials: false}
      - if: ${{ !cancelled() && steps.tonight.outcome == 'success' }}
        uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0  # v7.1.0
        with: {python-version-file: warren-load/.python-version}
      - name: Draw the charts
        if: ${{ !cancelled() && steps.tonight.outcome == 'success' }}
        working-directory: warren-load
        run: |
          make setup
          .venv/bin/ansible-playbook playbooks/history.yml -e warren_load_results_dir="$GITHUB_WORKSPACE/nights"
      - if: ${{ !cancelled() && steps.tonight.outcome == 'success' }}
        uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9  # v7.0.2
        with: {name: history, path: nights}
