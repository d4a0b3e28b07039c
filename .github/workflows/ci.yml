name: ci
on:
  push: { branches: ['**'] }
  pull_request:
  workflow_call:
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-24.04
    timeout-minutes: 25
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      # For Docker Compose, if the runner has no plugin.
      - uses: mamba-org/setup-micromamba@v3
      # The tests that run without root need user namespaces for the copy of a project.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      # sudo replaces the PATH, and `env` restores the one with this Node.
      - run: sudo --preserve-env=CI env "PATH=$PATH" ./bin/check
      # The upload runs without root, and fails at a file that only root may read.
      - if: always()
        run: '[ ! -e .redlock-chaos ] || sudo chown -R "$USER" .redlock-chaos'
      # Durations, and the output and run folders of tests that failed or were repeated.
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: check
          path: .redlock-chaos/check
          include-hidden-files: true
          if-no-files-found: ignore
