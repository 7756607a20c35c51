# linearizable is violated: key y: process 0, "read y -> null" in [1000.000 ms, 1025.859 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be 5); the longest linearizable prefix ends before it.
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
check: [linearizable]
expect: { violation: linearizable }
seed: 12000038
heal: 1.02586s
faults:
  - { name: crash-1.28, crash: n3, before: { timer: heartbeat, by: n3, nth: 3 }, for: 1ms }
  - { name: lost-sync-1, lost-sync: n3, beyond: true, at: 0s }
plan:
  - { id: o5, client: c1, at: 500ms, f: write, key: "y", value: 5 }
  - { id: o7, client: c1, at: 1s, f: read, key: "y" }
