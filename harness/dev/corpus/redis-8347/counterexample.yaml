# starts is violated: db cannot be restarted: it exited 10 times in a row, last with code 1: 14869:M 12 Jan 2026 13:48:18.869 # Bad file format reading the append only file: make a backup of your AOF file, then use ./redis-check-aof --fix <filename>
format: 12
edition: 15
violated: starts
description: redis-8347-aimed
app: "./redis.app.ts"
nodes: [db]
clients: { names: [c1], target: any, try: 200ms, timeout: 200ms, retry: false }
workload:
  records: { operations: 20, within: 1s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 1
ending: requests-first
watch: short
heal: 814.817ms
faults:
  - { name: sync-error-1, sync-error: db, at: 100ms, for: 151ms }
  - { name: power-cut-1, power-cut: db, between: handlers, at: 800ms, for: 10ms }
plan:
  - { id: o4, client: c1, at: 164.211ms, f: append, value: 4 }
  - { id: o12, client: c1, at: 622.496ms, f: append, value: 12 }
