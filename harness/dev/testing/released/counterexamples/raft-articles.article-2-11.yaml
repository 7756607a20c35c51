# election safety is violated: n1 was elected leader of term 1, which had elected n2 already.
format: 1
description: "whoever wants to lead, leads, and one server's word is a decision, so there are two of either"
protocol: raft
mutant: seed-article-2
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n1, n2]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 12, within: 4s, mix: { read: 2, write: 2, cas: 0 }, values: unique, keys: 1 }
network: { latency: 6ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: any }
seed: 11
heal: 1s
faults: []
plan: []
