# linearizable is violated: key x: process 0, "cas x null to 1 -> false" in [101.958 ms, 726.539 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be null); the longest linearizable prefix ends before it.
format: 1
description: clients ask again when the answer takes too long
protocol: raft
mutant: no-sessions
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n1, n2, n3]
clients: { names: [c2], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 60, within: 6s, mix: { read: 2, write: 2, cas: 4 }, values: unique, keys: 1 }
network: { latency: { heavy-tail: { min: 1ms, median: 6ms, max: 400ms } }, loss: 3%, duplicate: 0% }
settle: 4s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 46000139
heal: 726.54ms
faults: []
plan:
  - { id: o1, client: c2, at: 101.958ms, f: cas, key: x, from: null, to: 1 }
