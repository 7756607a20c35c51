# A stalled leader goes on managing leases beside its successor, so the one that gets no renewals revokes them.
# In the report and in the counterexample that is the stalled leader, but it can also be the successor.
title: a lease that was renewed ends after the leader's sync has stalled
system: etcd-lock
origin: published
tier: full
setAside: false
faulty: { version: "3.4.23" }
general:
  app: ./lock.app.ts
  workload: { lease: { operations: 150, within: 10s, lease: 1s } }
  supports: [persistence]
  faults: [tolerated]
aimed:
  # Nobody releases the lock, and the leader's sync outlasts an election and a lease.
  app: ./lock.app.ts
  workload: { lease: { operations: 120, within: 6s, lease: 1s, mix: { acquire: 1, extend: 4, holder: 1 } } }
  # The stalled leader also renews leases that have ended, and `linearizable` would often report that first.
  check: [lease-lasts]
  strategy: random
  faults: [{ slow-sync: likely-leader, at: 1s, for: 1s, extra: 3500ms }]
  runs: 15
symptom: '^lease-lasts'
story: ['slow-sync', 'became leader']
