name: Tools of the compat suites
description: Installs what compat-tests/README.md requires. The runner's image has Maven, Rust and a C++ compiler.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@a0853c24544627f65ddf259abe73b1d18a591444 # v5.0.0
      with:
        node-version: 26
        cache: npm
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
    - uses: mamba-org/setup-micromamba@d7c9bd84e824b79d2af72a2d4196c7f4300d3476 # v3.0.0
      with:
        init-shell: none
    - shell: bash
      run: |
        sudo apt-get update
        sudo apt-get install -y kcat postgresql busybox iproute2 libssl-dev zlib1g-dev libzstd-dev
        # Ubuntu has no package chromium-headless-shell; the runner's image has Chrome.
        echo "CHROMIUM=$(command -v google-chrome)" >> "$GITHUB_ENV"
