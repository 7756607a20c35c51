app: ./unused.app.ts
clients: 2
workload: { unique-ids: { operations: 30, within: 3s } }
faults: [{ kill: unused, at: 2500ms, for: 10ms }]
strategy: random
runs: 1
cases:
  hangs: { env: { BUG: hangs } }
