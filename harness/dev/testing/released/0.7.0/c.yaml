app: ./c.app.ts
clients: 1
workload: { unique-ids: { operations: 6, within: 2s } }
faults: [{ kill: ids, at: 500ms, for: 10ms }]
runs: 3
cases:
  crash: { env: { BUG: crash } }
  assertion: { env: { BUG: assertion } }
  starts: { env: { BUG: starts } }
  power-cut:
    env: { BUG: truncates }
    faults: [{ power-cut: ids, after: { write: /data/counter, nth: 4..7 }, for: 10ms }]
