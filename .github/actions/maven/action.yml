name: Set up Maven
description: Puts the wrapper's Maven on the PATH as mvn, because the runner's own may be too old. Needs a JDK.
runs:
  using: composite
  steps:
    - shell: bash
      run: |
        ./mvnw -B -v | tr -d '\r' | sed -n 's|^Maven home: \(.*\)|\1/bin|p' >>"$GITHUB_PATH"
