# records-kept is violated: lost: c2 added 24 and was acknowledged, but c1's "read -> []" lacks it.
format: 12
edition: 15
violated: records-kept
description: raft-local-read-aimed
app: "./raft.app.ts"
env: { BUG: raft-local-read }
nodes: [n1, n2, n3]
clients: { names: [c1, c2], target: any, try: 600ms, timeout: 600ms, retry: false }
workload:
  records: { operations: 60, within: 3s }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 22
ending: quiet-first
watch: short
heal: 2.170011s
faults:
  - { name: partition-1.1, partition: [[n2], [n1, n3]], at: 1.533752s, for: 900ms }
plan:
  - { id: o24, client: c2, at: 2.134861s, f: append, value: 24 }
  - { id: o34, client: c1, at: 2.166978s, f: read }
