# .ci/site builds the site with this file. pages.py adds the pages of the repository and the navigation.
site_name: Baton
site_description: Distributed locks, leader election, queues, service discovery and configuration for Java
copyright: Apache-2.0
docs_dir: theme
hooks: [pages.py]
plugins:
  # By default, punctuation is part of a word, and a search for ClusterLock would not find @ClusterLock(...).
  - search: {separator: '[\s\-@,:;=()\[\]"/]+|\.(?=\s)|&[lg]t;'}

theme:
  name: material
  font: false # The reader's browser loads nothing from other sites.
  icon:
    logo: material/lock
  favicon: assets/icon.svg
  palette:
    - media: "(prefers-color-scheme: light)"
      scheme: default
      primary: black
      toggle: {icon: material/weather-night, name: Switch to dark mode}
    - media: "(prefers-color-scheme: dark)"
      scheme: slate
      primary: black
      toggle: {icon: material/weather-sunny, name: Switch to light mode}
  features:
    - content.code.copy
    - navigation.indexes
    - navigation.prune
    - navigation.sections
    - navigation.tabs
    - search.highlight
extra:
  version:
    provider: mike # Selects the format of versions.json, which add_version.py writes.
extra_css: [site.css]

markdown_extensions:
  - sane_lists
  - tables
  - toc:
      permalink: true
      slugify: !!python/object/apply:pymdownx.slugs.slugify {kwds: {case: lower}} # same anchors as GitHub
  - pymdownx.highlight
  - pymdownx.magiclink
  - pymdownx.superfences:
      custom_fences:
        - {name: mermaid, class: mermaid, format: !!python/name:pymdownx.superfences.fence_code_format }

validation:
  links: {anchors: warn, absolute_links: warn, unrecognized_links: warn}
