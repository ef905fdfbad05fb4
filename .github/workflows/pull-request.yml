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

  # What an application's developer runs. Baton's other tests are not portable to Windows.
  development:
    name: Demo and test kit on ${{ matrix.os }} with JDK ${{ matrix.jdk }}
    runs-on: ${{ matrix.os }}
    timeout-minutes: 20
    strategy:
      fail-fast: false
      matrix:
        os: [windows-2025, macos-15]
        jdk: [17, 25]
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: "${{ matrix.jdk }}", cache: maven }
      - run: mvn -B -ntp -DskipTests install
      - run: java -jar samples/quickstart/target/quickstart.jar
      - run: mvn -B -ntp -pl samples/testing test
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: "reports-${{ matrix.os }}-jdk-${{ matrix.jdk }}", path: "**/target/*-reports/" }

  extended:
    name: Extended tests
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false, fetch-depth: 0 } # .ci/build-released needs an earlier commit
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 17, cache: maven }
      - run: .ci/extended --require-containers
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: reports-extended, path: "**/target/*-reports/" }
