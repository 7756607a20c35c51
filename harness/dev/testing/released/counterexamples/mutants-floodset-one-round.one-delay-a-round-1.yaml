# equal sets is violated: At the end of the last round for d1 n2 knows 1000001, 1000002, and n1 knew 1000001.
format: 1
description: "servers do not begin together, so even the only round must be longer than two delays"
protocol: floodset
mutant: one-delay-a-round
options: { f: 0, round: 12ms }
nodes: [n1, n2]
clients: { names: [c1, c2], target: any, try: 300ms, timeout: 2s, retry: true }
workload:
  propose: { operations: 60, within: 2s, decisions: 20, values: unique, spread: 5ms }
network: { latency: 6ms, loss: 0%, duplicate: 0% }
settle: 2s
check: [linearizable, invariants]
expect: { violation: equal sets }
seed: 1
heal: 10ms
faults: []
plan: []
