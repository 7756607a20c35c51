# linearizable is violated: key x: process c1, "read x -> null" in [2320.000 ms, 2326.000 ms]: no ordering with the 1 overlapping operation produces that result (the state then is 1).
format: 12
edition: 15
description: "an old leader, cut off with one of its clients, answers from what it last knew"
protocol: raft
mutant: local-reads
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, drift-bound: 10, snapshot-every: 0, membership: joint, batch: 64 }
nodes: [n1, n2, n3]
clients: { names: [c1, c2], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 40, within: 5s, mix: { read: 5, write: 3, cas: 2 }, values: unique, keys: 2 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable]
expect: { violation: linearizable }
seed: 30
ending: quiet-first
heal: 2.32s
faults:
  - { name: lonely-leader, partition: leader, at: 1.98s, for: 314ms }
plan:
  - { id: o14, client: c2, at: 2s, f: write, key: x, value: 1 }
