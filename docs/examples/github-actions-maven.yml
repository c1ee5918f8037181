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
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25 }
      - uses: actions/setup-node@v5
        with: { node-version: 26, package-manager-cache: false }
      - id: ottla
        uses: actions/cache@v4
        with:
          path: |
            ~/ottla
            ~/.m2/repository/ottla
          key: ottla-maven-${{ env.COMMIT }}-${{ runner.os }}-${{ runner.arch }}
      - if: steps.ottla.outputs.cache-hit != 'true'
        run: |
          git clone "$REPOSITORY" "$RUNNER_TEMP/ottla" && cd "$RUNNER_TEMP/ottla" && git checkout "$COMMIT"
          npm ci
          npm run install:java
          npm install --global --prefix ~/ottla "./$(npm pack --ignore-scripts)"
      - run: |
          export PATH="$HOME/ottla/bin:$PATH"
          ottla run --evidence ottla-evidence -- mvn -B verify
      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: ottla-evidence, path: ottla-evidence }
