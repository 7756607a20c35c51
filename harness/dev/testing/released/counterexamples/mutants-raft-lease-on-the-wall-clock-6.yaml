# linearizable is violated: key x: process 1, "read x -> 44" in [5350.000 ms, 5356.000 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be 65); the longest linearizable prefix ends before it.
format: 1
description: a leader whose wall clock is set back while it is cut off with a client takes its lease for longer than it is
protocol: raft
mutant: lease-on-the-wall-clock
options: { heartbeat: 100ms, election-timeout: 300ms..600ms, pre-vote: false, check-quorum: true, sticky-leader: false, reads: lease, drift-bound: 10, snapshot-every: 0, membership: joint }
nodes: [n1, n2, n3]
clients: { names: [c1, c3], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 80, within: 6s, mix: { read: 2, write: 1, cas: 0 }, values: unique, keys: 1 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 5000021
heal: 5.356001s
faults:
  - { name: lonely-leader.1, hold: leader, clients: keep, before: { fact: term, by: n2, nth: 3 }, for: 626ms }
  - { name: lonely-leader.2, hold: leader, clients: keep, at: 3s, for: 410ms }
  - { name: lonely-leader.3, hold: leader, clients: keep, at: 4.1s, for: 700ms }
  - { name: set-back.27, clock-jump: leader, by: -600ms, at: 5s }
plan:
  - { id: o44, client: c3, at: 2.97s, f: write, key: x, value: 44 }
  - { id: o65, client: c1, at: 5s, f: write, key: x, value: 65 }
  - { id: o80, client: c3, at: 5.35s, f: read, key: x }
