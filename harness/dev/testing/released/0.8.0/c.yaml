app: ./c.app.ts
clients: 2
workload: { unique-ids: { operations: 30, within: 3s } }
faults: [{ kill: ids2, at: 2500ms, for: 10ms }]
strategy: random
runs: 1
cases:
  hangs: { env: { BUG: hangs } }
  loops: { env: { BUG: loops } }
  errors: { env: { BUG: errors } }
