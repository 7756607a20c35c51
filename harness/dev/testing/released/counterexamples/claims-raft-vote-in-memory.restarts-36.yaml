# election safety is violated: n2 was elected leader of term 1, which had elected n3 already.
format: 1
description: "servers crash just after they have voted, and stand again at once"
protocol: raft
mutant: vote-not-persisted
options: { heartbeat: 50ms, election-timeout: 150ms..300ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n1, n2, n3]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 20, within: 5s, mix: { read: 5, write: 3, cas: 2 }, values: unique, keys: 1 }
network: { latency: { heavy-tail: { min: 5ms, median: 40ms, max: 1s } }, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable, invariants]
expect: { violation: election safety }
seed: 36
heal: 288.65ms
faults:
  - { name: fate.34, bias: n3 -> n2, toward: late, before: { send: RequestVote, by: n3, nth: 1 }, for: 1ms }
  - { name: crash-1.1, crash: n3, cut: { handler: message RequestVoteResponse, after: 3 }, at: 200ms, for: 1ms }
plan: []
