# liveness is violated: c1 (asking: read) was not answered within 3s after everything had healed at 1ms
format: 3
description: membership
protocol: "./counter.ts"
supports: [membership]
nodes: [n1]
spare: [n4]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1s, retry: false }
workload:
  counter: { operations: 10, within: 2s }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable]
expect: valid
seed: 2000007
heal: 1ms
faults:
  - { name: tolerated-replace-server.1, replace-server: n1, at: 1ms }
plan: []
