# Publishes a tag: see docs/design/releasing.md.
name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
env:
  # The same version checks the wheel before anything is published, and uploads it.
  TWINE: twine==7.0.0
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
    # If the artifacts for macOS or Windows fail their tests, the release goes without them.
    continue-on-error: ${{ !startsWith(matrix.os, 'ubuntu') }}
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: 26
      - uses: actions/setup-java@dded0888837ed1f317902acf8a20df0ad188d165 # v5.0.0
        with:
          distribution: temurin
          java-version: 25
      - uses: actions/setup-python@e797f83bcb11b83ae66e0230d6156d7c80228e7c # v6.0.0
        with:
          python-version: '3.15'
      - uses: actions/setup-go@44694675825211faa026b3c33043df3e48a5fa00 # v6.0.0
        with:
          go-version: '1.27'
          cache: false
      - name: The tag is the version
        run: test "$GITHUB_REF_NAME" = "v$(node -p 'require("./package.json").version')"
      - run: npm ci
      - run: npm run artifacts
      - name: Test the wheel
        run: |
          python -m pip install artifacts/*.whl -r packages/python/requirements-dev.txt
          python -m pytest packages/python/tests
          pipx run "$TWINE" check --strict artifacts/*.whl
      - name: npm can publish with a provenance
        if: vars.PUBLISH_TO_NPM == 'true'
        run: node -p 'require("./package.json").repository.url' | grep -F "$GITHUB_REPOSITORY"
      - name: Test the executable and the platform jar
        run: |
          version=${GITHUB_REF_NAME#v}
          platform=$(basename artifacts/maven/ottla/ottla-* | cut -d- -f2-)
          suffix=$([ "$RUNNER_OS" != Windows ] || echo .exe)
          mkdir -p bin ~/.m2/repository
          cp "artifacts/ottla-$version-$platform$suffix" "bin/ottla$suffix"
          PATH="$PWD/bin:$PATH" go test -C packages/go .
          cp -r artifacts/maven/ottla ~/.m2/repository
          mvn -B -f docs/examples/junit5 test "-Dottla.version=$version" "-Dottla.artifact=ottla-$platform"
      - uses: actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f # v7.0.0
        with:
          name: ${{ matrix.os }}
          path: artifacts

  # Go finds a module in a folder by a tag with that folder. GitHub can refuse this push, so it comes before anything is published.
  go:
    needs: [ci, build]
    runs-on: ubuntu-latest
    timeout-minutes: 5
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - name: Push the tag of the Go module
        run: |
          tag=refs/tags/packages/go/$GITHUB_REF_NAME commit=$(git rev-parse HEAD)
          git ls-remote origin "$tag" | grep -q "^$commit" || git push --force origin "$commit:$tag" || {
            echo "::error::Nothing is published yet. Run 'git push --force origin $commit:$tag' in your clone, and repeat this job."
            exit 1
          }

  # Each on its own processor, because emulation would take an hour to compile etcd.
  image:
    needs: go
    strategy:
      matrix:
        include:
          - { os: ubuntu-latest, arch: amd64 }
          - { os: ubuntu-24.04-arm, arch: arm64 }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 30
    permissions:
      contents: read
      packages: write
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - name: Build, try and push the image
        run: |
          image=ghcr.io/${GITHUB_REPOSITORY,,}:${GITHUB_REF_NAME#v}-$ARCH
          docker build --label "org.opencontainers.image.source=$GITHUB_SERVER_URL/$GITHUB_REPOSITORY" -t "$image" .
          docker run -d --name ottla "$image"
          timeout 60 sh -c 'until docker exec ottla ottla cluster health; do sleep 1; done'
          docker login ghcr.io -u "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          docker push "$image"
        env:
          ARCH: ${{ matrix.arch }}
          TOKEN: ${{ github.token }}

  chart:
    needs: image
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: read
      packages: write
    env:
      TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - name: Give both images one name
        run: |
          name=ghcr.io/${GITHUB_REPOSITORY,,} version=${GITHUB_REF_NAME#v}
          tags=(-t "$name:$version")
          [[ $version == *-* ]] || tags+=(-t "$name:latest")
          docker login ghcr.io -u "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          docker buildx imagetools create "${tags[@]}" "$name:$version-amd64" "$name:$version-arm64"
      - name: Push the chart, with that image as its default
        run: |
          name=${GITHUB_REPOSITORY,,} version=${GITHUB_REF_NAME#v}
          sed -i "/^image:/,/^$/{s|^  registry: .*|  registry: ghcr.io|;s|^  repository: .*|  repository: $name|}" charts/ottla/values.yaml
          helm package charts/ottla --version "$version" --app-version "$version"
          helm template "ottla-$version.tgz" | grep -F "ghcr.io/$name:$version"
          helm registry login ghcr.io -u "$GITHUB_ACTOR" --password-stdin <<< "$TOKEN"
          helm push "ottla-$version.tgz" "oci://ghcr.io/$name/charts"

  release:
    needs: chart
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      contents: write
    env:
      GH_TOKEN: ${{ github.token }}
    steps:
      - uses: actions/checkout@08c6903cd8c0fde910a37f88322edcfb5dd907a8 # v5.0.0
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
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
      - name: Publish the release, with its section of the changelog
        run: |
          awk -v title="## ${GITHUB_REF_NAME#v}" '/^## / { on = $0 == title; next } on' CHANGELOG.md |
            sed "s|](docs/|]($GITHUB_SERVER_URL/$GITHUB_REPOSITORY/blob/$GITHUB_REF_NAME/docs/|g" > notes.md
          flags=(--verify-tag --notes-file notes.md)
          [[ $GITHUB_REF_NAME != *-* ]] || flags+=(--prerelease)
          gh release create "$GITHUB_REF_NAME" release/* "${flags[@]}"

  # Both registries trust this workflow by OpenID Connect, so there is no secret. npm must allow it to publish, not only to stage.
  npm:
    needs: release
    if: vars.PUBLISH_TO_NPM == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      id-token: write
    steps:
      - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
        with:
          node-version: 26
          package-manager-cache: false
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: ubuntu-latest
      # The property `private` is only for Yarn: see .yarnrc.
      - run: tar -xzf ./ottla-"${GITHUB_REF_NAME#v}".tgz && cd package && npm pkg delete private scripts workspaces
      - run: npm publish ./package --access public --tag "$([[ $GITHUB_REF_NAME == *-* ]] && echo next || echo latest)"

  pypi:
    needs: release
    if: vars.PUBLISH_TO_PYPI == 'true'
    runs-on: ubuntu-latest
    timeout-minutes: 15
    permissions:
      id-token: write
    steps:
      - uses: actions/download-artifact@3e5f45b2cfb9172054b4087a40e8e0b5a5461e7c # v8.0.1
        with:
          name: ubuntu-latest
      - run: pipx run "$TWINE" upload --non-interactive ./*.whl
