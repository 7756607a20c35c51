app: ./counter.app.mjs
clients: 1
workload: { counter: { operations: 8, within: 500ms } }
faults:
  - { power-cut: store, at: 300ms..500ms, back-after: 10ms }
  - { power-cut: prepare, at: 100ms, back-after: 10ms }
runs: 2
