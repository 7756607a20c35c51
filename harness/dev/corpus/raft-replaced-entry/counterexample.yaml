# records-kept is violated: lost: c1 added 24 and was acknowledged, but c1's "read -> [1000001]" lacks it.
format: 12
edition: 15
violated: records-kept
description: raft-replaced-entry-aimed
app: "./raft.app.ts"
env: { BUG: raft-replaced-entry }
nodes: [n1, n2, n3]
clients: { names: [c1], target: any, try: 600ms, timeout: 600ms, retry: false }
workload:
  records: { operations: 60, within: 3s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
start: warm
settle: 20s
check: [records-kept, invariants]
expect: valid
seed: 198206008
ending: requests-first
watch: short
heal: 1.709165s
faults:
  - { name: partition-1.1, partition: [[n3], [n2]], at: 1.039721s, for: 458.005ms }
plan:
  - { id: o5, client: c1, at: 639.051ms, f: read }
  - { id: o6, client: c1, at: 681.097ms, f: read }
  - { id: o24, client: c1, at: 1.544808s, f: append, value: 24 }
