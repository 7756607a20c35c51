# liveness is violated: c1 (asking: propose 1 for d1) was not answered within 3s after everything had healed at 3.8s; but c1 never got to ask, as it waited for an operation from before it: clients wait up to 4s, so `settle` should be clearly longer
format: 1
description: "a server that has missed everything must still learn what the others have decided, or its client waits for ever"
protocol: ben-or
mutant: silent-once-decided
options: { repeat: 50ms }
nodes: [n2, n4]
clients: { names: [c1], target: any, try: 4s, timeout: 4s, retry: true }
workload:
  propose: { operations: 50, within: 5s, decisions: 10, values: binary, spread: 30ms }
network: { latency: 1.5ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: liveness }
seed: 1
heal: 3.8s
faults:
  - { name: loss-1, loss: n4, direction: in, clients: keep, share: 46.4521%, at: 0s }
plan:
  - { id: o35, client: c1, at: 3.431s, f: propose, key: d9, value: 1 }
