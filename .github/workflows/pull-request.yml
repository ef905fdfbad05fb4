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
  gate:
    name: Gate on JDK ${{ matrix.jdk }}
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
      # The static checks depend on the compiler's internals, so only the oldest JDK runs them.
      - if: matrix.jdk == 17
        run: .ci/run
      - if: matrix.jdk != 17
        run: mvn -B -ntp verify --fail-at-end
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: "reports-jdk-${{ matrix.jdk }}", path: "**/target/*-reports/" }

  extended:
    name: Extended tests
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 17, cache: maven }
      - run: .ci/extended --require-containers
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: reports-extended, path: "**/target/*-reports/" }
