# linearizable is violated: process c3, "read -> null" in [1549.000 ms, 1560.000 ms]: no order with the 1 overlapping operation leads to that answer (the state then is 1).
format: 1
description: "what was acknowledged stays, while servers crash between any two steps and the network falls apart"
protocol: "./scenarios/mirror.ts"
mutant: reads-anywhere
nodes: [n1, n2, n3]
clients: { names: [c2, c3], target: leader, try: 200ms, timeout: 1s, retry: false }
workload:
  register: { operations: 40, within: 5s, mix: { read: 3, write: 2, cas: 0 }, values: unique }
network: { latency: 5.5ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 4
heal: 1.560001s
faults:
  - { name: lost-15, loss: n1 -> n2, share: 50%, at: 5.647ms, for: 1ms }
plan:
  - { id: o1, client: c2, at: 148us, f: write, value: 1 }
  - { id: o4, client: c2, at: 1s, f: read }
  - { id: o10, client: c3, at: 1.549s, f: read }
