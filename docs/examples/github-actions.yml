# .github/workflows/test.yml
name: Tests
on: [push, pull_request]
permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with: { node-version: 26, package-manager-cache: false }
      - run: npm ci
      - run: npx --no-install ottla run --containers -- node --test container.test.mjs
      - run: >
          npx --no-install ottla run --compose docker-compose.yml --findings-baseline ottla-findings.json
          --evidence ottla-evidence -- node --test compose.test.mjs
      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: ottla-evidence, path: ottla-evidence }
