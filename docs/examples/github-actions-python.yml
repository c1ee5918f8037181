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
      - uses: actions/setup-python@v6
        with: { python-version: '3.15' }
      - id: ottla
        uses: actions/cache@v4
        with:
          path: ~/ottla
          key: ottla-python-${{ env.COMMIT }}-${{ runner.os }}-${{ runner.arch }}
      - if: steps.ottla.outputs.cache-hit != 'true'
        run: |
          pip wheel --no-deps --wheel-dir ~/ottla "git+$REPOSITORY@$COMMIT#subdirectory=packages/python"
      - run: |
          pip install ~/ottla/*.whl -r requirements.txt
          ottla run --evidence ottla-evidence -- pytest
      - uses: actions/upload-artifact@v7
        if: failure()
        with: { name: ottla-evidence, path: ottla-evidence }
