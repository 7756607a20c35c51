# one value per timestamp is violated: Under the timestamp 1. n3 holds 1000003, but n2 has held 1000002.
format: 1
description: two writers choose their timestamps at the same time
protocol: abd-register
mutant: no-tie-break
options: { ask-again: 50ms }
nodes: [n2, n3]
clients: { names: [c2, c3], target: any, try: 500ms, timeout: 1s, retry: false }
workload:
  register: { operations: 60, within: 3s, mix: { read: 1, write: 1, cas: 0 }, values: unique }
network: { latency: 8ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable, invariants]
expect: { violation: any }
seed: 1
heal: 300ms
faults: []
plan: []
