# linearizable is violated: key y: process 0, "read y -> null" in [46.504 ms, 52.504 ms], but nothing ran beside it, and what came before does not explain it (the state there can only be 2); the longest linearizable prefix ends before it.
format: 1
description: "one server alone answers from its log, and loses answered writes only where its disk loses what was synced"
protocol: primary-backup
options: { heartbeat: 50ms, failover: 200ms }
nodes: [n1]
clients: { names: [c1], target: any, try: 300ms, timeout: 1s, retry: false }
workload:
  key-value: { operations: 60, within: 6s, mix: { read: 3, write: 2, cas: 1 }, values: unique, keys: 2 }
network: { latency: 3ms, loss: 0%, duplicate: 0% }
settle: 2s
check: [linearizable]
expect: { violation: linearizable }
seed: 2
heal: 60ms
faults:
  - { name: lost-sync-1, lost-sync: n1, beyond: true, at: 0s }
  - { name: falls.1, crash: n1, at: 46ms, for: 1ms }
plan:
  - { id: o2, client: c1, at: 10ms, f: write, key: "y", value: 2 }
  - { id: o3, client: c1, at: 46.504ms, f: read, key: "y" }
