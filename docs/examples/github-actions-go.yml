# .github/workflows/test.yml
name: Tests
on: [push, pull_request]
permissions:
  contents: read
env:
  REPOSITORY: URL-OF-THIS-REPOSITORY
  COMMIT: A-COMMIT-OR-TAG

jobs:
  test:
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-go@v6
        with: { go-version-file: go.mod }
      - uses: actions/setup-node@v5
        with: { node-version: 26, package-manager-cache: false }
      - id: ottla
        uses: actions/cache@v4
        with:
          path: ~/ottla
          key: ottla-go-${{ env.COMMIT }}-${{ runner.os }}-${{ runner.arch }}
      - if: steps.ottla.outputs.cache-hit != 'true'
        run: |
          git clone "$REPOSITORY" "$RUNNER_TEMP/ottla" && cd "$RUNNER_TEMP/ottla" && git checkout "$COMMIT"
          npm ci
          npm install --global --prefix ~/ottla "./$(npm pack --ignore-scripts)"
      - run: |
          export PATH="$HOME/ottla/bin:$PATH"
          ottla run --evidence ottla-evidence -- go test -count=1 ./...
      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: ottla-evidence, path: ottla-evidence }
