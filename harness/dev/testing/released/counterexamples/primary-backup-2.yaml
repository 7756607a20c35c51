# linearizable is violated: key x: process 0, "read x -> null" in [5191.439 ms, 5193.741 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be 1000002); the longest linearizable prefix ends before it.
format: 1
description: "a primary that answers before its backups know, and that nobody deposes, loses writes and answers old reads"
protocol: primary-backup
options: { heartbeat: 50ms, failover: 200ms }
nodes: [n1, n2]
clients: { names: [c2], target: any, try: 300ms, timeout: 1s, retry: false }
workload:
  key-value: { operations: 60, within: 6s, mix: { read: 3, write: 2, cas: 1 }, values: unique, keys: 2 }
network: { latency: 1ms..5ms, loss: 0%, duplicate: 0% }
settle: 2s
check: [linearizable]
expect: { violation: linearizable }
seed: 2
heal: 5.186678s
faults:
  - { name: partition-1.5, partition: primary, direction: out, at: 0s, for: 5.251s }
plan: []
