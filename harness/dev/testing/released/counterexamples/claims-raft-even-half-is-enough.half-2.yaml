# leader completeness is violated: n3 committed entry 2, request c1#1 of term 1, in term 1; n2, elected in term 2, ended at 1.
format: 1
description: "four servers, cut into two and two"
protocol: raft
mutant: half-is-a-quorum
options: { heartbeat: 50ms, election-timeout: 150ms..300ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n1, n2, n3, n4]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 40, within: 6s, mix: { read: 3, write: 3, cas: 0 }, values: unique, keys: 1 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: any }
seed: 2
heal: 461.443ms
faults:
  - { name: partition-1.1, hold: [n3 -> n1, n2 -> n3, n3 -> n2], at: 250ms, for: 220ms }
plan:
  - { id: o7, client: c1, at: 450ms, f: write, key: x, value: 1 }
