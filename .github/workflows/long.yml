# Once a week: the long forms of the simulations and of the compat suites, and a comparison with the newest Apache Kafka.
name: Long
on:
  schedule:
    - cron: '17 2 * * 6'
  workflow_dispatch:
permissions:
  contents: read

jobs:
  newest-kafka:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: 26
          cache: npm
      - uses: actions/setup-java@dded0888837ed1f317902acf8a20df0ad188d165 # v5.0.0
        with:
          distribution: temurin
          java-version: 25
      - run: npm ci
      # Naming the shell turns on pipefail, so a difference fails the job.
      - run: npm run -s kafka-changes | tee -a "$GITHUB_STEP_SUMMARY"
        shell: bash

  simulations:
    runs-on: ubuntu-latest
    timeout-minutes: 300
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - name: Choose new crash seeds
        run: echo "OTTLA_CRASH_SEEDS=$((GITHUB_RUN_NUMBER * 1000 + 1))-$((GITHUB_RUN_NUMBER * 1000 + 1000))" | tee -a "$GITHUB_ENV"
      # CONTRIBUTING.md describes the variables.
      - run: npm run test:all
        env:
          OTTLA_SEED: ${{ github.run_number }}
          OTTLA_POWER_LOSS_SEEDS: 1-20
          OTTLA_FLIPS: 40
          OTTLA_TRANSACTIONS_SEEDS: 1000
          OTTLA_CLUSTER_SEEDS: 1000
          OTTLA_FAILOVER_SEEDS: 100
          OTTLA_TIERED_SEEDS: 200
          OTTLA_REPLICATION_SEEDS: 200
          OTTLA_SHARE_SEEDS: 1000
          OTTLA_COMMANDS_SEEDS: 20
          OTTLA_RANDOM_USE_SEEDS: 1000
          OTTLA_REPLICAS_SEEDS: 20
          OTTLA_ACCOUNT_SEEDS: 20
          OTTLA_SCRIPT_SEEDS: 1000

  compat:
    runs-on: ubuntu-latest
    timeout-minutes: 350
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          # A suite builds an earlier release.
          fetch-depth: 0
      - uses: ./.github/actions/compat-tools
      - run: npm ci
      # As root, because the image's checks make namespaces and mounts.
      - run: sudo --preserve-env env "PATH=$PATH" compat-tests/run --long
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        if: failure()
        with:
          name: compat-logs
          path: compat-tests/.cache/logs
          include-hidden-files: true
