# linearizable is violated: key x: process 0, "read x -> null" in [1636.000 ms, 1642.000 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be 17); the longest linearizable prefix ends before it.
format: 1
description: "the old leader, cut off with one of its clients, must not answer a stale read"
protocol: raft
mutant: local-reads
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n1, n2, n3]
clients: { names: [c1, c2], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 60, within: 8s, mix: { read: 5, write: 3, cas: 2 }, values: unique, keys: 3 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 13000100
heal: 1.642001s
faults:
  - { name: lonely-leader, hold: leader, clients: keep, at: 1.188s, for: 501ms }
plan:
  - { id: o17, client: c2, at: 1.3s, f: write, key: x, value: 17 }
  - { id: o20, client: c1, at: 1.636s, f: read, key: x }
