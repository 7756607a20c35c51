app: ./hangs.app.ts
clients: 1
workload: { unique-ids: { operations: 6, within: 2s } }
faults: [{ kill: ids, at: 500ms, for: 10ms }]
env: { BUG: none }
runs: 1
