# linearizable is violated: key x: process 0, "read x -> null" in [2740.000 ms, 2746.000 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be 13); the longest linearizable prefix ends before it.
format: 1
description: a leader that is cut off with one client and answers reads from its own state
protocol: raft
mutant: local-reads
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n1, n3, n5]
clients: { names: [c1, c2], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 60, within: 8s, mix: { read: 5, write: 3, cas: 0 }, values: unique, keys: 2 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 23
heal: 2.746001s
faults:
  - { name: lonely-leader, hold: leader, clients: keep, at: 2.14s, for: 626ms }
plan:
  - { id: o13, client: c2, at: 2.2s, f: write, key: x, value: 13 }
  - { id: o20, client: c1, at: 2.74s, f: read, key: x }
