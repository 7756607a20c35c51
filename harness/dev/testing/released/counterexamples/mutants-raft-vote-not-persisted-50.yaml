# election safety is violated: n1 was elected leader of term 2, which had elected n2 already.
format: 1
description: a server that forgets its vote in a crash must be caught voting twice in a term
protocol: raft
mutant: vote-not-persisted
options: { heartbeat: 50ms, election-timeout: 150ms..300ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n1, n2, n3]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 20, within: 5s, mix: { read: 5, write: 3, cas: 2 }, values: unique, keys: 1 }
network: { latency: 40ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable, invariants]
expect: { violation: election safety }
seed: 50
heal: 613.843ms
faults:
  - { name: just-voted.9, crash: n1, before: { send: RequestVoteResponse, by: n1, nth: 1 }, for: 1ms }
  - { name: just-voted.2, crash: n2, at: 300ms, for: 1ms }
  - { name: late-76, hold: n2 -> n1, at: 500ms, for: 37ms }
  - { name: just-voted.3, crash: n2, cut: { handler: message RequestVoteResponse, after: 2 }, at: 560ms, for: 1ms }
plan: []
