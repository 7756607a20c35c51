# linearizable is violated: key x: process 0, "read x -> null" in [1130.000 ms, 1136.000 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be 19); the longest linearizable prefix ends before it.
format: 1
description: "the primary answers, dies before its backups have heard, and a backup takes over"
protocol: primary-backup
options: { heartbeat: 50ms, failover: 200ms }
nodes: [n1, n2]
clients: { names: [c1], target: any, try: 300ms, timeout: 1s, retry: false }
workload:
  key-value: { operations: 60, within: 6s, mix: { read: 3, write: 2, cas: 1 }, values: unique, keys: 2 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 2s
check: [linearizable]
expect: { violation: linearizable }
seed: 5000021
heal: 1.136001s
faults:
  - { name: crash-1.1, crash: primary, at: 1ms, for: 1.1s }
plan:
  - { id: o19, client: c1, at: 1s, f: write, key: x, value: 19 }
  - { id: o24, client: c1, at: 1.13s, f: read, key: x }
