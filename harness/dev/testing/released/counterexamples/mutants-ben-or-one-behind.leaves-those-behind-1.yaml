# liveness is violated: c1 (asking: propose 1 for d1), c2 (asking: propose 0 for d1) were not answered within 3s after everything had healed at 4s; but c1 never got to ask, as it waited for an operation from before it: clients wait up to 4s, so `settle` should be clearly longer
format: 1
description: "a server that has missed everything must still learn what the others have decided, or its client waits for ever"
protocol: ben-or
mutant: leaves-those-behind
options: { repeat: 50ms }
nodes: [n4, n5]
clients: { names: [c1, c2], target: any, try: 4s, timeout: 4s, retry: true }
workload:
  propose: { operations: 50, within: 5s, decisions: 10, values: binary, spread: 30ms }
network: { latency: 1.5ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: liveness }
seed: 7000022
heal: 4s
faults:
  - { name: loss-1, loss: n4, direction: out, clients: keep, share: 2%, at: 0s }
plan:
  - { id: o41, client: c1, at: 3.916946s, f: propose, key: d8, value: 1 }
  - { id: o42, client: c2, at: 3.917581s, f: propose, key: d8, value: 0 }
