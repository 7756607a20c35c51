# starts is violated: db cannot be restarted: it exited 10 times in a row, last with code 1: the root page is corrupt
format: 12
edition: 15
violated: starts
description: torn-commit-general
app: "./store.app.ts"
env: { STORE: pages, WORKLOAD: register, BUG: torn-commit }
nodes: [db]
clients: { names: [c1], target: any, try: 200ms, timeout: 200ms, retry: false }
workload:
  register: { operations: 40, within: 2s, mix: { read: 1, write: 1, cas: 0 }, values: unique }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
start: first
settle: 20s
check: [linearizable, invariants]
expect: valid
seed: 1008
ending: requests-first
watch: short
heal: 1.1875s
faults:
  - { name: tolerated-power-cut-mid-write.14, power-cut: db, clients: reset, between: handlers, before: { step: "db: sync db after write db", by: db, nth: 1, from: 1.133138s }, for: 1s }
plan:
  - { id: o89, client: c1, at: 1.16s, f: write, value: 1 }
