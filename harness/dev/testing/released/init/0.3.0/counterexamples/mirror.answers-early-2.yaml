# acknowledged is everywhere is violated: Version 1 was acknowledged, and n2 has version 0.
format: 3
description: "what was acknowledged stays, under every fault that the protocol states it tolerates"
protocol: "./scenarios/mirror.ts"
mutant: answers-early
nodes: [n1, n2, n3]
clients: { names: [c2], target: leader, try: 200ms, timeout: 1s, retry: false }
workload:
  register: { operations: 40, within: 5s, mix: { read: 3, write: 2, cas: 0 }, values: unique }
network: { latency: 1ms..10ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: acknowledged is everywhere }
seed: 24000074
heal: 2.826012s
faults: []
plan:
  - { id: o14, client: c2, at: 2.816s, f: write, value: 1 }
