description: replicas of a set agree again after a partition
app: ./resends.app.ts
clients: 2
workload: { set-full: { operations: 10, within: 2s } }
faults:
  - { partition: replica1, at: 200ms, for: 1500ms }
check: [converges]
settle: 3s
runs: 3
cases:
  resends: {}
  tells-once: { app: ./tells-once.app.ts, expect: { violation: converges, within: 3 runs } }
