# linearizable is violated: key x: process 0, "read x -> null" in [800.000 ms, 938.973 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be 19); the longest linearizable prefix ends before it.
format: 1
description: "a server that forgets what it had made durable votes twice, and elects leaders that lack what was committed"
protocol: raft
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n2]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 40, within: 5s, mix: { read: 4, write: 4, cas: 2 }, values: unique, keys: 2 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable]
expect: { violation: linearizable }
seed: 8000026
heal: 938.974ms
faults:
  - { name: old-disk-1.24, old-disk: n2, age: 50ms, beyond: true, at: 600ms, for: 1ms }
plan:
  - { id: o19, client: c1, at: 560ms, f: write, key: x, value: 19 }
  - { id: o23, client: c1, at: 800ms, f: read, key: x }
