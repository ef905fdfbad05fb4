name: Release

on:
  push:
    tags: ["v[0-9]*"]

permissions:
  contents: read

concurrency: release

# No job uses a cache, because other builds could have tampered with it.
jobs:
  test:
    name: Tests
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false, fetch-depth: 0 } # .ci/build-released needs an earlier commit
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25 }
      - uses: ./.github/actions/maven
      - uses: actions/setup-node@v6
        with: { node-version: 26, package-manager-cache: false }
      - run: .ci/check
      - run: .ci/extended --require-tools
      - run: .ci/release upgrade "$GITHUB_REF_NAME"

  central:
    name: Build, and publish on Maven Central
    needs: test
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    environment: release
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25 }
      - uses: ./.github/actions/maven
      - run: .ci/release stage "$GITHUB_REF_NAME"
        env:
          MAVEN_GPG_KEY: ${{ secrets.MAVEN_GPG_KEY }}
          MAVEN_GPG_PASSPHRASE: ${{ secrets.MAVEN_GPG_PASSPHRASE }}
      - uses: docker/setup-qemu-action@v4
        with: { platforms: arm64, cache-image: false }
      - uses: docker/setup-buildx-action@v4
        with: { cache-binary: false }
      - run: .ci/release image "$GITHUB_REF_NAME"
      - uses: actions/upload-artifact@v7
        with:
          name: release
          path: |
            target/release/assets/
            target/release/notes.md
          if-no-files-found: error
          overwrite: true
      # Publishing to Maven Central is irreversible, so this step comes last, and the later jobs can be rerun without it.
      - run: .ci/release publish "$GITHUB_REF_NAME"
        env:
          CENTRAL_USERNAME: ${{ secrets.CENTRAL_USERNAME }}
          CENTRAL_PASSWORD: ${{ secrets.CENTRAL_PASSWORD }}

  github:
    name: Publish the image, the chart and the release on GitHub
    needs: central
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
      packages: write
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false }
      - uses: actions/download-artifact@v8
        with: { name: release, path: target/release }
      - run: .ci/publish-on-github "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}

  site:
    name: Publish the documentation
    needs: central
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    permissions:
      contents: write
    steps:
      - uses: actions/checkout@v6
        with: { persist-credentials: false }
      - uses: actions/setup-java@v5
        with: { distribution: temurin, java-version: 25 }
      - uses: ./.github/actions/maven
      - uses: actions/setup-node@v6
        with: { node-version: 26, package-manager-cache: false }
      - run: .ci/install-tools
      - run: .ci/publish-site "$GITHUB_REF_NAME"
        env:
          GH_TOKEN: ${{ github.token }}
