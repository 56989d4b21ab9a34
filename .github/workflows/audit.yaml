# Vulnerabilities become known while the sources stay the same, so this runs every day. `make audit` runs both checks on your machine.
name: Audit
on:
  schedule:
    - cron: '43 5 * * *'
  workflow_dispatch:
permissions:
  contents: read
jobs:
  audit:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: mamba-org/setup-micromamba@v3
      - run: make install
      - name: Node has all security releases
        run: node_modules/.bin/node src/tools/release/main.ts node-security
      - name: The bundled libraries have no known vulnerability
        if: ${{ !cancelled() }}
        # As root, because the script installs packages.
        run: sudo --preserve-env env "PATH=$PATH" src/tools/release/with-tools.sh node_modules/.bin/node src/tools/release/main.ts audit
