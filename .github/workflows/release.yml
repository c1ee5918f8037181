# Makes a draft release from a tag. It publishes to no registry: see docs/design/releasing.md.
name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
defaults:
  run:
    shell: bash

jobs:
  ci:
    uses: ./.github/workflows/ci.yml

  build:
    strategy:
      fail-fast: false
      matrix:
        os: [ubuntu-latest, ubuntu-24.04-arm, macos-latest, windows-latest]
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v5
      - uses: actions/setup-node@v5
        with:
          node-version: 24
      - uses: actions/setup-java@v5
        with:
          distribution: temurin
          java-version: 17
      - uses: actions/setup-python@v6
        with:
          python-version: '3.11'
      - uses: actions/setup-go@v6
        with:
          go-version: '1.26'
          cache: false
      - name: The tag is the version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - run: npm ci
      - run: npm run artifacts
      - name: Test the wheel
        run: |
          python -m pip install artifacts/*.whl pytest confluent-kafka
          python -m pytest packages/python/tests
      - name: Test the executable and the platform jar
        run: |
          version=${GITHUB_REF_NAME#v}
          platform=$(basename artifacts/maven/ottla/ottla-* | cut -d- -f2-)
          suffix=$([ "$RUNNER_OS" != Windows ] || echo .exe)
          mkdir -p bin ~/.m2/repository
          cp "artifacts/ottla-$version-$platform$suffix" "bin/ottla$suffix"
          PATH="$PWD/bin:$PATH" go test -C packages/go .
          cp -r artifacts/maven/ottla ~/.m2/repository
          mvn -B -f docs/examples/junit5 test "-Dottla.version=$version" "-Dottla.platform=$platform"
      - uses: actions/upload-artifact@v4
        with:
          name: ${{ matrix.os }}
          path: artifacts

  draft:
    needs: [ci, build]
    runs-on: ubuntu-latest
    permissions:
      contents: write
    steps:
      - uses: actions/download-artifact@v5
        with:
          path: built
      - name: Take the files for all platforms from Linux
        run: |
          mkdir release
          for build in built/* built/ubuntu-latest; do cp -r "$build/." release; done
          cd release
          tar -czf "ottla-maven-${GITHUB_REF_NAME#v}.tar.gz" -C maven ottla
          rm -r maven
          sha256sum ottla* > SHA256SUMS
      - run: gh release create "$GITHUB_REF_NAME" release/* --draft --verify-tag --notes 'See CHANGELOG.md.'
        env:
          GH_TOKEN: ${{ github.token }}
          GH_REPO: ${{ github.repository }}
