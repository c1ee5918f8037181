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
        node: [20, 22, 24]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: ${{ matrix.node }}
          cache: npm
      - run: npm ci
      - run: npm run test:all

  # Types, linters, stock clients, Apache Kafka, and the installed artifacts.
  everything:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v5
        with:
          # A suite builds an earlier release.
          fetch-depth: 0
      - uses: ./.github/actions/compat-tools
      # As root, because the image's checks make namespaces and mounts.
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run

  kubernetes:
    runs-on: ubuntu-latest
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: helm/kind-action@v1
        with:
          cluster_name: ottla
      - run: docker build -t ottla:ci . && kind load docker-image ottla:ci --name ottla
      - run: helm install ottla charts/ottla --set image.tag=ci,replicaCount=3 --wait && helm test ottla
      - run: kubectl rollout restart statefulset/ottla && kubectl rollout status statefulset/ottla --timeout 10m && helm test ottla
