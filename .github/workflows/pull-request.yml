name: Pull request

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.event_name == 'pull_request' }}

jobs:
  test:
    name: Tests on JDK ${{ matrix.jdk }}
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        jdk: [17, 21, 25]
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "${{ matrix.jdk }}", cache: maven }
      - run: .ci/install-tools
      - run: .ci/test --require-containers
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: "reports-jdk-${{ matrix.jdk }}", path: "**/target/*-reports/" }

  check:
    name: Static checks
    runs-on: ubuntu-24.04
    timeout-minutes: 20
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 17, cache: maven }
      - run: .ci/check
      - run: .ci/install-tools
      - run: ~/.cache/baton-tools/bin/actionlint
      - run: shellcheck -x --severity=warning .ci/* reference-server/image/*.sh reference-server/image/bin/* tools/cli/bin/*
