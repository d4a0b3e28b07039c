name: nightly
on:
  schedule: [{ cron: '17 3 * * *' }]
  workflow_dispatch:
permissions:
  contents: read
jobs:
  full:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    strategy:
      fail-fast: false
      matrix:
        part: [code, stories, data, compose, services, locks, package, cli, servers]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      # For the starters and the sample services.
      - uses: actions/setup-python@v6
        with: { python-version: '3.15' }
      - uses: actions/setup-go@v7
        with: { go-version: '1.27' }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25 }
      - uses: mamba-org/setup-micromamba@v3
      # The tests that run without root need user namespaces for the copy of a project.
      - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      # sudo replaces the PATH, and `env` restores the one with this Node.
      - run: sudo --preserve-env=CI env "PATH=$PATH" ./bin/check --nightly --strict ${{ matrix.part }}
      # The upload runs without root, and fails at a file that only root may read.
      - if: always()
        run: '[ ! -e .redlock-chaos ] || sudo chown -R "$USER" .redlock-chaos'
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: check-${{ matrix.part }}
          path: .redlock-chaos/check
          include-hidden-files: true
          if-no-files-found: ignore
  # The nightly check runs every story on local processes. This job runs each scenario's own locks on the published images.
  scenarios:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        infra: [docker]
        part: [1, 2, 3]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: sudo --preserve-env=CI env "PATH=$PATH" ./bin/quickstart --infra ${{ matrix.infra }}
      - run: >-
          sudo --preserve-env=CI env "PATH=$PATH" node dist/bin/redlock-chaos.js run --scenario all --infra ${{ matrix.infra }}
          --shard ${{ matrix.part }}/3 --seed ${{ github.run_id }} --folders failed --report terminal --report json=reports/runs.json
      - if: always()
        run: sudo chown -R "$USER" .redlock-chaos reports
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: ${{ matrix.infra }}-${{ matrix.part }}
          include-hidden-files: true
          overwrite: true
          path: |
            reports
            .redlock-chaos
  # Bundled packages are devDependencies, so the audit must include those.
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm audit --package-lock-only --include=dev
  versions:
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - uses: mamba-org/setup-micromamba@v3
      - run: sudo --preserve-env=CI env "PATH=$PATH" ./bin/quickstart --infra local
      - run: sudo --preserve-env=CI env "PATH=$PATH" node tests/check/versions.ts
  report:
    if: always()
    needs: scenarios
    runs-on: ubuntu-24.04
    timeout-minutes: 10
    strategy:
      fail-fast: false
      matrix:
        infra: [docker]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-node@v7
        with: { node-version: 26 }
      - run: npm ci
      - uses: actions/download-artifact@v8
        with:
          pattern: ${{ matrix.infra }}-*
          path: parts
      - run: node dist/bin/redlock-chaos.js merge parts --report github --report json=runs.json
      - if: always()
        uses: actions/upload-artifact@v7
        with:
          name: runs-${{ matrix.infra }}
          path: runs.json
