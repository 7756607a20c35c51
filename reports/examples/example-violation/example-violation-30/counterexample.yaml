# linearizable is violated: key y: process c1, "read y -> null" in [928.000 ms, 934.000 ms]: the operations before it cannot produce that result (the state then is 14).
format: 1
description: "an old leader, cut off with one of its clients, answers from what it last knew"
protocol: raft
mutant: local-reads
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint, batch: 64 }
nodes: [n1, n2, n4]
clients: { names: [c1, c2], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 40, within: 5s, mix: { read: 5, write: 3, cas: 2 }, values: unique, keys: 2 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable]
expect: { violation: linearizable }
seed: 4000042
heal: 934.001ms
faults:
  - { name: lonely-leader, hold: leader, clients: keep, at: 500ms, for: 439ms }
plan:
  - { id: o14, client: c2, at: 600ms, f: write, key: "y", value: 14 }
  - { id: o18, client: c1, at: 928ms, f: read, key: "y" }
