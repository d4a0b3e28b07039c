name: redlock-chaos
description: Tests your application for races in its data, lost or repeated jobs, and bugs in its locks, on real servers.
branding: { icon: lock, color: red }
inputs:
  test:
    description: >-
      The arguments of `redlock-chaos test`, such as: --on sentinel -- python worker.py.
      Repeat --request or --load to race several requests, and put each in single quotes.
      Quotes, variables and file patterns work as in a shell. No shell runs the text.
      Without any input, the action runs `test` with the options of redlock-chaos.yaml.
      The step fails on any problem that redlock-chaos.baseline.yaml does not accept.
  run:
    description: The arguments of `redlock-chaos run`, in place of `test`.
runs:
  using: composite
  steps:
    - id: node
      shell: bash
      run: '"$GITHUB_ACTION_PATH/bin/action/keep-node"'
    - if: steps.node.outputs.builds == 'false'
      uses: actions/setup-node@v7
      with: { node-version: 26, package-manager-cache: false }
    - shell: bash
      run: '"$GITHUB_ACTION_PATH/bin/action/install"'
    - shell: bash
      run: '"$GITHUB_ACTION_PATH/bin/action/allow-copy"'
    - shell: bash
      # With `exec`, the test gets the runner's first signal when the job is cancelled.
      run: 'exec "$GITHUB_ACTION_PATH/bin/action/run"'
      env:
        REDLOCK_CHAOS_ARGUMENTS: ${{ inputs.run }}
        REDLOCK_CHAOS_TEST_ARGUMENTS: ${{ inputs.test }}
    # Two calls of a reusable workflow have the same job and index, so the artifact's name has a random part for each job.
    - id: artifact
      if: always()
      shell: bash
      run: |
        file=$RUNNER_TEMP/redlock-chaos-artifact
        [ -s "$file" ] || printf '%04x%04x' "$RANDOM" "$RANDOM" >"$file"
        echo "suffix=$(<"$file")" >>"$GITHUB_OUTPUT"
    - if: always()
      uses: actions/upload-artifact@v7
      with:
        # Each job has its own, and a second use in one job adds to the same folder.
        name: redlock-chaos-${{ github.job }}-${{ strategy.job-index }}-${{ steps.artifact.outputs.suffix }}
        overwrite: true
        path: .redlock-chaos
        include-hidden-files: true
        if-no-files-found: ignore
