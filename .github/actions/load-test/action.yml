---
name: Warren load test
description: Load-tests a Warren binary, or compares it with a base binary. Writes the job summary and uploads the results.
inputs:
  binary:
    description: Path of the Warren binary to test, or `simulator`. It need not be executable.
  base-binary:
    description: Path of a second binary. If set, the action compares the two, and fails if `binary` is slower.
  playbook:
    description: >-
      `qualify`, a load test such as `load-medium`, or the path of your own. By default `load-small`, or a shorter load in a comparison.
  inventory:
    description: "`sandbox`, `netns`, `lima`, or the path of an inventory. The action creates and removes the hosts of `netns` and `lima`."
    default: sandbox
  worker-kind:
    description: >-
      `real` or `hollow`, as the setting `warren_load_worker_kind`. With `real`, the sandbox runs Warren's own workers, and the action installs
      the programs that they need if the runner lacks them.
  fixed:
    description: The ids of the known defects that `binary` no longer has, separated by commas, as the setting `warren_load_fixed`.
  settings:
    description: One `name=value` or `@file.yml` on each line, as for `ansible-playbook -e`, but without quotes.
  timeout-minutes:
    description: Stops the load test after this many minutes. Unlike the step's own `timeout-minutes`, it lets the action clean up and report.
outputs:
  verdict:
    description: The verdict of the load test or comparison. It is `error` if the run was refused or interrupted.
    value: ${{ steps.finish.outputs.verdict || 'error' }}
  results:
    description: Path of the folder with the reports.
    value: ${{ steps.finish.outputs.results }}
  junit:
    description: Path of the JUnit report.
    value: ${{ steps.finish.outputs.junit }}
  artifact:
    description: Name of the artifact that holds the results. It differs for each use of the action.
    value: ${{ steps.finish.outputs.artifact }}
runs:
  using: composite
  steps:
    # The Pythons of setup-python need a library path that self-hosted runners lack, so the runner's own comes first.
    - name: Look for Python
      id: own
      shell: bash
      run: echo "python-path=$(sh "$GITHUB_ACTION_PATH/../../../scripts/find-python" 2>/dev/null)" >>"$GITHUB_OUTPUT"
    - name: Set up Python
      id: python
      if: steps.own.outputs.python-path == ''
      uses: actions/setup-python@6d4fd22b20465ccc0f7354476588e8df7c9ca0e0  # v7.1.0
      with: {python-version: "3.15", update-environment: false}
    - name: Run the load test
      id: run
      shell: bash
      # With exec, the script receives the signals that cancel a job.
      run: exec "$ACTION_PYTHON" "$GITHUB_ACTION_PATH/steps.py" run
      env:
        ACTION_PYTHON: ${{ steps.own.outputs.python-path || steps.python.outputs.python-path }}
        INPUT_BINARY: ${{ inputs.binary }}
        INPUT_BASE_BINARY: ${{ inputs.base-binary }}
        INPUT_PLAYBOOK: ${{ inputs.playbook }}
        INPUT_INVENTORY: ${{ inputs.inventory }}
        INPUT_WORKER_KIND: ${{ inputs.worker-kind }}
        INPUT_FIXED: ${{ inputs.fixed }}
        INPUT_SETTINGS: ${{ inputs.settings }}
        INPUT_TIMEOUT_MINUTES: ${{ inputs.timeout-minutes }}
    - name: Clean up and report
      id: finish
      if: always() && steps.run.outputs.folder
      shell: bash
      run: exec "$ACTION_PYTHON" "$GITHUB_ACTION_PATH/steps.py" finish
      env:
        ACTION_PYTHON: ${{ steps.own.outputs.python-path || steps.python.outputs.python-path }}
        ACTION_FOLDER: ${{ steps.run.outputs.folder }}
        INPUT_BINARY: ${{ inputs.binary }}
        INPUT_BASE_BINARY: ${{ inputs.base-binary }}
        INPUT_PLAYBOOK: ${{ inputs.playbook }}
        INPUT_INVENTORY: ${{ inputs.inventory }}
        INPUT_WORKER_KIND: ${{ inputs.worker-kind }}
        INPUT_FIXED: ${{ inputs.fixed }}
        INPUT_SETTINGS: ${{ inputs.settings }}
    - name: Upload the results
      if: always() && steps.finish.outputs.results
      uses: actions/upload-artifact@cf430e030ddbb5b0abf93d22962f4752f3646cd9  # v7.0.2
      with:
        name: ${{ steps.finish.outputs.artifact }}
        path: ${{ steps.finish.outputs.results }}
        if-no-files-found: error
