# leader completeness is violated: n3 committed entry 2, request c1#1 of term 1, in term 1; n1, elected in term 2, ended at 1.
format: 1
description: "a leader answers before anybody has a copy, and who is cut off with it loses what it was told"
protocol: raft
mutant: seed-article
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n1, n2, n3]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 12, within: 4s, mix: { read: 2, write: 2, cas: 0 }, values: unique, keys: 1 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: any }
seed: 1
heal: 1.023s
faults:
  - { name: lonely-leader, partition: leader, at: 700ms, for: 314ms }
plan: []
