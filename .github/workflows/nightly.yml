name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    name: All tests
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
      - run: .ci/extended --require-tools -Dbaton.full=true
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: reports, path: "**/target/*-reports/" }

  zookeeper:
    name: ZooKeeper ${{ matrix.version }}
    strategy:
      fail-fast: false
      matrix: { version: [3.6.4, 3.10.0] } # the oldest and the newest supported release
    runs-on: ubuntu-24.04
    timeout-minutes: 60
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25, cache: maven }
      - uses: ./.github/actions/maven
      - run: .ci/test-zookeeper ${{ matrix.version }}

  simulate:
    name: 10,000 new seeds in each mode
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25, cache: maven }
      - uses: ./.github/actions/maven
      - run: .ci/simulate

  native:
    name: Native images of the shop
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false }
      # No cache: the script installs Baton into the local repository, and no other build should pick that up.
      - uses: actions/setup-java@v5
        with: { distribution: graalvm, java-version: 25 }
      - uses: ./.github/actions/maven
      - run: .ci/native
