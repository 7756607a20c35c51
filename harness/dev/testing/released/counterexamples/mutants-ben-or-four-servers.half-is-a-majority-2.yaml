# majority behind a proposal is violated: n2 proposes 0 in round 1 of d1, which 1 of 2 servers have reported.
format: 1
description: "two servers that hold 0 and two that hold 1 get nowhere without coins, and half of four is no majority"
protocol: ben-or
mutant: half-is-a-majority
options: { repeat: 50ms }
nodes: [n1, n2]
clients: { names: [c1, c2], target: any, try: 300ms, timeout: 2s, retry: true }
workload:
  propose: { operations: 16, within: 1s, decisions: 4, values: binary, spread: 1ms }
network: { latency: 12.5ms, loss: 0%, duplicate: 0% }
settle: 2s
check: [linearizable, invariants]
expect: { violation: any }
seed: 2
heal: 1s
faults: []
plan: []
