replicas: 2
# Whether a replica looks up the primary's address once, when its pod is created.
resolveAtStart: true
