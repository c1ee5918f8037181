# .github/workflows/test.yml
name: Tests
on: [push, pull_request]
permissions:
  contents: read

jobs:
  # The package is a dev dependency: nothing else is needed.
  javascript:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
      - run: npm ci
      - run: npm test

  # The wheel brings its own Node.
  python:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-python@v6
        with:
          python-version: '3.13'
      - run: pip install ./ottla-0.4.0-py3-none-any.whl -r requirements.txt
      - run: pytest

  # One broker on localhost:9092 for all steps.
  shared-broker:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
      - run: npm install --global ./ottla-0.4.0.tgz
      - run: |
          ottla start --memory > ottla.log 2>&1 &
          timeout 30 sh -c 'until grep -q "Ottla is ready" ottla.log; do sleep 0.1; done'
      - run: make test
        env:
          BOOTSTRAP_SERVERS: localhost:9092
