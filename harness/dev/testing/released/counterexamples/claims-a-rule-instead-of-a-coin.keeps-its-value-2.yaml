# liveness is violated: c1 (asking: propose 1 for d4), c4 (asking: propose 0 for d4) were not answered within 2s after everything had healed at 0s
format: 1
description: "two servers hold 0 and two hold 1, and nobody flips a coin"
protocol: ben-or
mutant: keeps-its-value
options: { repeat: 50ms }
nodes: [n1, n2]
clients: { names: [c1, c4], target: any, try: 300ms, timeout: 2s, retry: true }
workload:
  propose: { operations: 16, within: 1s, decisions: 4, values: binary, spread: 1ms }
network: { latency: 25ms, loss: 0%, duplicate: 0% }
settle: 2s
check: [linearizable, invariants]
expect: { violation: liveness }
seed: 5000017
heal: 0s
faults: []
plan: []
