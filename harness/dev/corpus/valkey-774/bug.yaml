# `--strategy forming` finds it.
title: a restart soon after the set-up finds nodes.conf corrupt
system: redis-replicas
origin: released
tier: full
setAside: false
faulty: { version: "7.2.5" }
general:
  extends: cluster.yaml
aimed:
  # Servers are killed just after the replicas have been assigned.
  app: ./aimed.app.ts
  env: { AIM: forming }
  clients: 1
  workload: { requests: { operations: 5, within: 1s } }
  faults: [{ kill: all, at: 1ms..600ms, back-after: 10ms }]
  runs: 3
symptom: '^(starts|liveness)'
evidence: 'corrupted cluster config'
story: ['is killed|loses? power']
