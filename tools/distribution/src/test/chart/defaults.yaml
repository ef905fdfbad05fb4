# The only value that has no default.
networkPolicy:
  clientsFrom: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: shop}}}]
