# acknowledged is everywhere is violated: Version 1 was acknowledged, and n2 has version 0.
format: 1
description: "what was acknowledged stays, while servers crash between any two steps and the network falls apart"
protocol: "./scenarios/mirror.ts"
mutant: answers-early
nodes: [n1, n2, n3]
clients: { names: [c1], target: leader, try: 200ms, timeout: 1s, retry: false }
workload:
  register: { operations: 40, within: 5s, mix: { read: 3, write: 2, cas: 0 }, values: unique }
network: { latency: 1ms..10ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: acknowledged is everywhere }
seed: 2000007
heal: 12.711ms
faults: []
plan:
  - { id: o10, client: c1, at: 736us, f: write, value: 1 }
