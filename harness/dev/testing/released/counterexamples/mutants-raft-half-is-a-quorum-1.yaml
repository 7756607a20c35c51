# leader completeness is violated: n4 committed entry 2, request c1#1 of term 1, in term 1; n3, elected in term 2, ended at 1.
format: 1
description: "of four servers two are no majority, so two halves that cannot hear each other must not both go on"
protocol: raft
mutant: half-is-a-quorum
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n1, n2, n3, n4]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 30, within: 6s, mix: { read: 5, write: 3, cas: 2 }, values: unique, keys: 1 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: leader completeness }
seed: 16000049
heal: 1.015001s
faults:
  - { name: partition-1, hold: [n3 -> n2, n4 -> n1, n4 -> n3, n3 -> n4], at: 600ms, for: 439ms }
plan:
  - { id: o10, client: c1, at: 1s, f: write, key: x, value: 1 }
