app: ./node.app.ts
env: { BUG: errors }
clients: 2
workload: { unique-ids: { operations: 30, within: 3s } }
faults: [{ kill: ids2, at: 2500ms, for: 10ms }]
strategy: random
runs: 2
