# linearizable is violated: key x: process 0, "read x -> null" in [1276.000 ms, 1277.200 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be 277); the longest linearizable prefix ends before it.
format: 1
description: a leader that is cut off with a client must not answer reads from its state once another one leads
protocol: multi-paxos
mutant: lease-without-clock-bound
options: { heartbeat: 50ms, election-timeout: 600ms..620ms, checkpoint: 100, reads: lease, drift: 10 }
nodes: [n1, n2, n3]
clients: { names: [c1, c3], target: leader, try: 20ms, timeout: 80ms, retry: true }
workload:
  key-value: { operations: 500, within: 3s, mix: { read: 5, write: 1, cas: 0 }, values: unique, keys: 1 }
network: { latency: 600us, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 14000043
heal: 1.277201s
faults:
  - { name: slow-watch, clock-drift: leader, by: -9%, at: 700ms }
  - { name: lonely-leader, hold: leader, clients: keep, at: 700ms, for: 626ms }
plan:
  - { id: o277, client: c3, at: 1.224602s, f: write, key: x, value: 277 }
  - { id: o285, client: c1, at: 1.276s, f: read, key: x }
