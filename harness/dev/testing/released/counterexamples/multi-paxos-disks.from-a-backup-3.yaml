# linearizable is violated: key y: process 0, "read y -> null" in [600.000 ms, 761.978 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be 6); the longest linearizable prefix ends before it.
format: 1
description: "an acceptor that sees that its disk is damaged dies, which fewer than half may; one that forgets what it had accepted helps to decide again"
protocol: multi-paxos
options: { heartbeat: 50ms, election-timeout: 200ms..400ms, checkpoint: 100, reads: log, drift: 10 }
nodes: [n1]
clients: { names: [c1], target: leader, try: 300ms, timeout: 1.5s, retry: true }
workload:
  key-value: { operations: 40, within: 5s, mix: { read: 4, write: 4, cas: 2 }, values: unique, keys: 3 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 4s
check: [linearizable]
expect: { violation: linearizable }
seed: 12000039
heal: 693.617ms
faults:
  - { name: old-disk-1.10, old-disk: n1, age: 20ms, beyond: true, at: 406ms, for: 1ms }
plan:
  - { id: o6, client: c1, at: 390ms, f: write, key: "y", value: 6 }
  - { id: o8, client: c1, at: 600ms, f: read, key: "y" }
