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
        with:
          node-version: 26
          package-manager-cache: false
      - run: npm ci
      - run: npx --no-install ottla run --topics orders --evidence ottla-evidence -- npm test
      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: ottla-evidence, path: ottla-evidence }
