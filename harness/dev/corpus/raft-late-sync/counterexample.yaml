# records-kept is violated: lost: c1 added 10 and was acknowledged, but c1's "read -> [9,5000001]" lacks it.
format: 12
edition: 15
violated: records-kept
description: raft-late-sync-aimed
app: "./raft.app.ts"
env: { BUG: raft-late-sync }
nodes: [n1, n2, n3]
clients: { names: [c1], target: any, try: 600ms, timeout: 600ms, retry: false }
workload:
  records: { operations: 60, within: 3s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 5
ending: requests-first
watch: short
heal: 1.15174s
faults:
  - { name: power-cut-1.1, power-cut: [n1, n2, n3], between: handlers, at: 1.141311s, for: 10ms }
plan:
  - { id: o9, client: c1, at: 1.051745s, f: append, value: 9 }
  - { id: o10, client: c1, at: 1.114113s, f: append, value: 10 }
