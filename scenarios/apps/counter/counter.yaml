description: what the counter has acknowledged survives power cuts and kills
app: ./synced.app.ts
clients: 2
workload: { counter: { operations: 12, within: 1500ms } }
faults:
  - { power-cut: api, every: 300ms..1s, for: 50ms..200ms }
  - { kill: api, every: 300ms..1s, for: 50ms..200ms }
runs: 20
cases:
  synced: {}
  not-synced: { app: ./counter.app.ts, expect: { violation: linearizable, within: 10 runs } }
