# election safety is violated: n3 was elected leader of term 1 a second time; the first time it crashed and forgot.
format: 1
description: "a server that forgets what it had made durable votes twice, and elects leaders that lack what was committed"
protocol: raft
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n3]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 40, within: 5s, mix: { read: 4, write: 4, cas: 2 }, values: unique, keys: 2 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [election safety]
expect: { violation: election safety }
seed: 2
heal: 766.605ms
faults:
  - { name: old-disk-1.4, old-disk: n3, age: 100ms, beyond: true, at: 400ms, for: 1ms }
plan: []
