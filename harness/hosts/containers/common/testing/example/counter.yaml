app: ./counter.app.mjs
clients: 1
workload: { counter: { operations: 8, within: 500ms } }
faults:
  - { power-cut: store, at: 400ms, between: handlers, for: 10ms }
  - { power-cut: prepare, at: 100ms, between: handlers, for: 10ms }
runs: 2
