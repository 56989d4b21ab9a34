# The long tier of the tests, every night with new seeds. A release requires it too.
name: Long tests
on:
  schedule:
    - cron: '17 1 * * *'
  workflow_dispatch:
  workflow_call:
permissions:
  contents: read
jobs:
  test-long:
    strategy:
      fail-fast: false
      matrix:
        # Together, all groups of e2e/long/parts.ts. A job may run for six hours.
        only: ['mutants,seeds,models,coverage,docs', operator-seeds, 'package,interop', full, e2e, release]
    runs-on: ubuntu-24.04
    timeout-minutes: 350
    env:
      ZABKEEPER_CACHE: /var/tmp/zabkeeper
      ONLY: ${{ matrix.only }}
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade tests build earlier versions from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/toolchains
      - uses: mamba-org/setup-micromamba@v3
      # As root, because the tests install packages and mount file systems.
      - run: sudo --preserve-env env "PATH=$PATH" make test-long ONLY="$ONLY"
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: long-${{ strategy.job-index }}
          path: /var/tmp/zabkeeper/long
