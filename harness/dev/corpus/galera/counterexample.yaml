# starts is violated: db3 cannot be restarted: it exited 10 times in a row, last with code 1: Aborting
format: 12
edition: 15
violated: starts
description: a Galera node starts again after a power cut
app: "./galera.app.ts"
nodes: [db1, db2, db3]
clients: { names: [c1, c2, c3], target: any, try: 2s, timeout: 2s, retry: false }
workload:
  records: { operations: 5, within: 1s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: first
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 1
ending: requests-first
watch: short
heal: 17.04s
faults:
  - { name: power-cut-1, power-cut: db3, between: any, at: 16.54s, for: 100ms }
plan:
  - { id: o1, client: c1, at: 16.283341s, f: read }
  - { id: o2, client: c3, at: 16.334003s, f: append, value: 2 }
  - { id: o3, client: c3, at: 16.602831s, f: read }
  - { id: o4, client: c2, at: 16.682179s, f: read }
  - { id: o5, client: c3, at: 16.735724s, f: read }
