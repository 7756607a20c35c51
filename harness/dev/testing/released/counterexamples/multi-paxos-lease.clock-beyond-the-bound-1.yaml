# linearizable is violated: key x: process 0, "read x -> null" in [1517.000 ms, 1518.200 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be 276); the longest linearizable prefix ends before it.
format: 1
description: "a leader whose stop-watch is slow counts on its lease when acceptors, by their own watches, have let another one in"
protocol: multi-paxos
options: { heartbeat: 50ms, election-timeout: 600ms..620ms, checkpoint: 100, reads: lease, drift: 10 }
nodes: [n1, n2, n3]
clients: { names: [c1, c2], target: leader, try: 20ms, timeout: 80ms, retry: true }
workload:
  key-value: { operations: 500, within: 3s, mix: { read: 5, write: 1, cas: 0 }, values: unique, keys: 1 }
network: { latency: 600us, loss: 0%, duplicate: 0% }
settle: 3s
check: [linearizable, invariants]
expect: { violation: linearizable }
seed: 1
heal: 1.518201s
faults:
  - { name: slow-watch, clock-drift: leader, by: -20%, at: 900ms }
  - { name: lonely-leader, hold: leader, clients: keep, at: 960ms, for: 626ms }
plan:
  - { id: o276, client: c2, at: 1.49279s, f: write, key: x, value: 276 }
  - { id: o273, client: c1, at: 1.5s, f: read, key: x }
  - { id: o279, client: c1, at: 1.517s, f: read, key: x }
