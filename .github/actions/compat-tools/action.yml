name: Tools of the compat suites
description: Installs what compat-tests/README.md requires. The runner's image has Maven, Rust and a C++ compiler.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v5
      with:
        node-version: 20
        cache: npm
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
    - uses: mamba-org/setup-micromamba@v2
      with:
        init-shell: none
    - shell: bash
      run: |
        sudo apt-get update
        sudo apt-get install -y kcat postgresql busybox iproute2 libssl-dev zlib1g-dev libzstd-dev
        # Ubuntu has no package chromium-headless-shell; the runner's image has Chrome.
        echo "CHROMIUM=$(command -v google-chrome)" >> "$GITHUB_ENV"
