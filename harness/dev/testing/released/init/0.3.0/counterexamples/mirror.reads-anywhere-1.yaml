# linearizable is violated: process c3, "read -> null" in [2330.000 ms, 2332.000 ms]: no ordering with the 2 overlapping operations produces that result (the state then is 11).
format: 3
description: "what was acknowledged stays, under every fault that the protocol states it tolerates"
protocol: "./scenarios/mirror.ts"
mutant: reads-anywhere
nodes: [n1, n2, n3]
clients: { names: [c1, c2, c3], target: leader, try: 200ms, timeout: 1s, retry: false }
workload:
  register: { operations: 40, within: 5s, mix: { read: 3, write: 2, cas: 0 }, values: unique }
network: { latency: 1ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 1
heal: 2.33s
faults:
  - { name: tolerated-crash-mid-write.6, crash: n1, cut: { handler: request, after: 4 }, at: 1.8s, for: 1ms }
plan:
  - { id: o11, client: c1, at: 1.806736s, f: write, value: 11 }
  - { id: o17, client: c2, at: 2.3s, f: read }
