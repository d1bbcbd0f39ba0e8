---
# Fails a pull request that is slower than its base, or that is not sound. It uses no variable or secret, so it also works for forks.
# Copy this file into .github/workflows, complete the job `build`, and replace OWNER/REPOSITORY and COMMIT with those of warren.load.
name: Compare and qualify
on:
  pull_request:
    paths: ["**.go", go.mod, go.sum]
permissions:
  contents: read
concurrency:
  group: compare-${{ github.event.pull_request.number }}
  cancel-in-progress: true
env:
  # The ids of the known defects that you have repaired, separated by commas. Both jobs fail if one comes back.
  FIXED: ""
jobs:
  build:
    runs-on: ubuntu-26.04
    timeout-minutes: 15
    strategy:
      matrix:
        # A pull request is checked out as a merge into its base. The event's base.sha can be older than that merge's parent.
        include:
          - {side: base, commit: HEAD^1}
          - {side: new, commit: HEAD}
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with: {fetch-depth: 2, persist-credentials: false}
      - run: git checkout --detach "$COMMIT"
        env:
          COMMIT: ${{ matrix.commit }}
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
          fixed: ${{ env.FIXED }}
          # To accept one loss, add what the red summary prints, such as delete-p50:20, after a comma.
          settings: |
            threshold=5

  qualify:
    needs: build
    runs-on: ubuntu-26.04
    timeout-minutes: 45
    steps:
      - uses: actions/download-artifact@9000827ccba6bdab643e8b6fd33ac0654aef8333  # v8.0.2
        with: {name: warren-new, path: new}
      - uses: OWNER/REPOSITORY/.github/actions/load-test@COMMIT
        with:
          playbook: qualify
          binary: new/warren
          fixed: ${{ env.FIXED }}
