name: Benchmark

on:
  workflow_dispatch:
    inputs:
      workloads:
        description: Workloads, with commas, or one of the groups load, all and ensemble
        default: load
      members:
        description: Servers of each kind; the group ensemble needs 3 or more
        type: choice
        options: ["1", "3", "5"]

permissions:
  contents: read

jobs:
  compare:
    name: Baton's server and Apache's
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25, cache: maven }
      - uses: ./.github/actions/maven
      - run: .ci/benchmark --workloads "$WORKLOADS" --members "$MEMBERS"
        env:
          WORKLOADS: ${{ inputs.workloads }}
          MEMBERS: ${{ inputs.members }}
      - uses: actions/upload-artifact@v7
        with: { name: benchmark, path: target/benchmark/, if-no-files-found: error }
