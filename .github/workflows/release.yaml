# A pushed tag such as v1.2.3 is a release. src/tools/release/README.md lists the variable and the secrets.
name: Release
on:
  push:
    tags: ['v*']
permissions:
  contents: read
concurrency: release
jobs:
  test:
    uses: ./.github/workflows/ci.yaml
  test-long:
    uses: ./.github/workflows/long.yaml
  release:
    needs: [test, test-long]
    runs-on: ubuntu-24.04
    # Debian 12, from which the pinned libraries come.
    container: node:26-bookworm
    timeout-minutes: 30
    permissions:
      contents: write
    env:
      # In a container, the checkout belongs to another user.
      GIT_CONFIG_COUNT: 1
      GIT_CONFIG_KEY_0: safe.directory
      GIT_CONFIG_VALUE_0: '*'
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - uses: mamba-org/setup-micromamba@v3
      # A step of its own, so that install scripts do not get the secrets.
      - run: make install
      - run: make release VERSION="${GITHUB_REF_NAME#v}" AUDIT=required
        env:
          REGISTRY: ${{ vars.REGISTRY || 'the variable REGISTRY of the repository is not set' }}
          REGISTRY_USER: ${{ secrets.REGISTRY_USER }}
          REGISTRY_PASSWORD: ${{ secrets.REGISTRY_PASSWORD }}
          COSIGN_KEY: env://COSIGN_PRIVATE_KEY
          COSIGN_PRIVATE_KEY: ${{ secrets.COSIGN_PRIVATE_KEY }}
          COSIGN_PASSWORD: ${{ secrets.COSIGN_PASSWORD }}
          BUILDER_ID: ${{ github.server_url }}/${{ github.workflow_ref }}
      - run: make release-page VERSION="${GITHUB_REF_NAME#v}"
        env:
          GH_TOKEN: ${{ github.token }}
