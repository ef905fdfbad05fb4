version: 2
updates:
  - package-ecosystem: maven
    directories: ["/", "/samples/shop"]
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
    groups:
      libraries:
        update-types: [minor, patch]
    ignore:
      - dependency-name: "dev.baton:*"
      # See errorprone.version in pom.xml.
      - dependency-name: "com.google.errorprone:*"
        versions: [">= 2.50"]
      # The build tests each supported release line of these projects. Adding a line is a manual decision.
      - dependency-name: "org.springframework*:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]
      - dependency-name: "org.apache.zookeeper:*"
        update-types: ["version-update:semver-major", "version-update:semver-minor"]

  - package-ecosystem: github-actions
    directory: /
    schedule: { interval: monthly }
    cooldown: { default-days: 7 }
    groups:
      actions:
        patterns: ["*"]
