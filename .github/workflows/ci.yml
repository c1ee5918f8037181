name: CI
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read

jobs:
  test:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    # Nothing has run on macOS or on Windows itself yet, so a failure there fails neither a push nor a release.
    continue-on-error: ${{ matrix.os != 'ubuntu-latest' }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: 26
          cache: npm
      - run: npm ci
      - run: node scripts/first-record.mjs
      # The tests use signals and a POSIX shell. The compat suite `windows` tests the commands under Wine.
      - run: npm test
        if: runner.os != 'Windows'
      - run: npm run test:slow
        if: runner.os != 'Windows'

  # Types, linters, stock clients, Apache Kafka, and the installed artifacts.
  everything:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
        with:
          # A suite builds an earlier release.
          fetch-depth: 0
      - uses: ./.github/actions/compat-tools
      # As root, because the image's checks make namespaces and mounts.
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run

  # The image on Docker: alone, with Compose and with Testcontainers.
  docker:
    runs-on: ubuntu-latest
    timeout-minutes: 40
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: ./.github/actions/compat-tools
      - run: npm ci
      - run: docker pull postgres:15-alpine
      - run: compat-tests/run docker

  kubernetes:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: helm/kind-action@ef37e7f390d99f746eb8b610417061a60e82a6cc # v1.14.0
        with:
          cluster_name: ottla
      - run: docker build -t ottla:ci . && kind load docker-image ottla:ci --name ottla
      - run: helm install ottla charts/ottla --set image.tag=ci,replicaCount=3 --wait && helm test ottla
      - run: kubectl rollout restart statefulset/ottla && kubectl rollout status statefulset/ottla --timeout 10m && helm test ottla
