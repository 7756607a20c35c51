# election safety was violated: n1 was elected leader of term 1, which had elected n4 already.
format: 1
description: votes.wrong
protocol: raft
mutant: half-is-a-quorum
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n1, n4]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 6, within: 2s, mix: { read: 5, write: 3, cas: 2 }, values: unique, keys: 1 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: valid
seed: 1
heal: 1s
faults:
  - { name: partition-1, hold: n4 -> n1, at: 0s, for: 376ms }
plan: []
