# liveness is violated: c2 (asking: propose 0 for d1) was not answered within 3s after everything had healed at 2s; but c2 never got to ask, as it waited for an operation from before it: clients wait up to 4s, so `settle` should be clearly longer
format: 1
description: "a server that has missed everything must still learn what the others have decided, or its client waits for ever"
protocol: ben-or
mutant: says-it-once
options: { repeat: 50ms }
nodes: [n1, n2]
clients: { names: [c2], target: any, try: 4s, timeout: 4s, retry: true }
workload:
  propose: { operations: 50, within: 5s, decisions: 10, values: binary, spread: 30ms }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: liveness }
seed: 8000025
heal: 2s
faults:
  - { name: loss-1, loss: n1, direction: out, clients: keep, share: 46.4521%, at: 0s }
plan:
  - { id: o44, client: c2, at: 1.965s, f: propose, key: d8, value: 1 }
