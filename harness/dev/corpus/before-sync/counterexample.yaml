# records-kept is violated: lost: c1 added 1 and was acknowledged, but c1's "read -> [1000001]" lacks it.
format: 12
edition: 15
violated: records-kept
description: before-sync-general
app: "./store.app.ts"
env: { STORE: one-file, BUG: before-sync }
nodes: [db]
clients: { names: [c1], target: any, try: 200ms, timeout: 200ms, retry: false }
workload:
  records: { operations: 80, within: 4s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 1002
ending: quiet-first
watch: short
heal: 1.934281s
faults:
  - { name: tolerated-power-cut-all.3, power-cut: db, clients: reset, between: handlers, before: { step: "db: sync records after write records", by: db, nth: 1, from: 1.897766s }, for: 140us }
plan:
  - { id: o128, client: c1, at: 1.879628s, f: append, value: 1 }
  - { id: o131, client: c1, at: 1.909744s, f: append, value: 2 }
