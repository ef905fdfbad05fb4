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
    name: Gate
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25, cache: maven }
      - uses: ./.github/actions/maven
      - uses: actions/setup-node@v6
        with: { node-version: 26, package-manager-cache: false }
      - run: .ci/run
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: reports-gate, path: "**/target/*-reports/" }

  # What an application's developer runs. Baton's other tests are not portable to Windows.
  development:
    name: Demo and test kit on ${{ matrix.os }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        os: [windows-2025, macos-15]
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25, cache: maven }
      - uses: ./.github/actions/maven
      - run: mvn -B -ntp -DskipTests install
      - run: java -jar samples/quickstart/target/quickstart.jar
      - run: mvn -B -ntp -pl samples/testing test
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: "reports-${{ matrix.os }}", path: "**/target/*-reports/" }

  extended:
    name: Extended tests
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false, fetch-depth: 0 } # .ci/build-released needs an earlier commit
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25, cache: maven }
      - uses: ./.github/actions/maven
      - uses: actions/setup-node@v6
        with: { node-version: 26, package-manager-cache: false }
      - run: .ci/extended --require-tools
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: reports-extended, path: "**/target/*-reports/" }
