name: CI
on:
  push:
    branches: [main]
  pull_request:
  workflow_call:
permissions:
  contents: read
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          # The upgrade tests build the previous version from the history.
          fetch-depth: 0
          persist-credentials: false
      - uses: ./.github/actions/toolchains
      # As root, because the tests install packages and mount file systems.
      - run: sudo --preserve-env env "PATH=$PATH" .ci/run
      - run: sudo --preserve-env env "PATH=$PATH" make docs
  image:
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: docker build --platform linux/arm64 .
      - run: docker build --tag zabkeeper . && docker run --rm zabkeeper --version
  macos:
    # The runners with Apple silicon cannot start a virtual machine.
    runs-on: macos-15-intel
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with:
          persist-credentials: false
      - run: brew install colima docker go kind kubernetes-cli maven openssl@3 shellcheck
      - uses: ./.github/actions/toolchains
      - run: PATH="$(brew --prefix openssl@3)/bin:$PATH" make test
      - run: colima start --cpu 4 --memory 8
      - run: make up
